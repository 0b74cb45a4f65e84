// The local store on a real disk: kill -9, a second process, formats, watchers across restarts.
#include <signal.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <map>
#include <mutex>
#include <thread>

#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"

namespace coxswain::store::testing {
namespace {

LocalStoreOptions options_in(const std::string& dir) {
  LocalStoreOptions options;
  options.dir = dir + "/store";
  options.log_segment_bytes = 256 << 10;
  options.checkpoint_log_bytes = 200 << 10;
  return options;
}

struct StepClock : Clock {
  std::int64_t now_ms() const override { return now; }
  std::int64_t unix_ms() const override { return now; }
  std::atomic<std::int64_t> now{1'000'000};
};

// Polls `done` for up to a minute.
bool eventually(const std::function<bool()>& done) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
  while (!done()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  return true;
}

TEST_CASE("damage to the files of the state is repaired from memory") {
  const std::string damage =
      GENERATE("a bad block", "a deleted table", "a bad manifest", "a cut manifest", "a deleted folder");
  const bool hourly = GENERATE(false, true);  // if false, the check at exit must find the damage
  CAPTURE(damage, hourly);
  const TempDir dir;
  StepClock clock;
  auto options = options_in(dir.path());
  options.clock = &clock;
  options.limits.retention_ms = 0;
  auto store = open_local_store(options).value();
  for (int i = 0; i < 300; ++i)
    REQUIRE(store->txn_wait({{}, {put("k" + std::to_string(i % 50), std::string(2000, 'v'))}}).ok());
  store.reset();
  store = open_local_store(options).value();
  const Revision last = store->txn_wait({{}, {remove("k7")}}).value().revision;
  const std::string state = options.dir + "/state";
  if (damage == "a bad block") spoil_file(tables_by_size(state).front(), 10);
  if (damage == "a deleted table") std::filesystem::remove(tables_by_size(state).front());
  for (const auto& file : std::filesystem::directory_iterator(state)) {
    if (!file.path().filename().string().starts_with("MANIFEST")) continue;
    if (damage == "a bad manifest") spoil_file(file.path(), 10);
    if (damage == "a cut manifest") std::filesystem::resize_file(file, file.file_size() - 3);
  }
  if (damage == "a deleted folder") std::filesystem::remove_all(state);
  if (hourly) {
    clock.now += 3'600'000;
    REQUIRE(eventually([&] { return store->stats().alarm.contains("has repaired"); }));
    CHECK(store->get("k1", 100).error().code == ErrorCode::kCompacted);
  }
  const std::string before = show(store->range({}).value().entries);
  store.reset();

  store = open_local_store(options).value();
  CHECK(show(store->range({}).value().entries) == before);
  REQUIRE(store->txn_wait({{}, {put("k1", "later")}}).ok());
  store.reset();
  store = open_local_store(options).value();
  Revision progress = 0;
  CHECK(drain(store->watch("k", last - 1).value().get(), 9, &progress).error().code == ErrorCode::kCompacted);
  CHECK(drain(store->watch("k", last).value().get(), 9, &progress).value().size() == 1);
}

TEST_CASE("the repair before the exit is repeated after a failure") {
  const TempDir dir;
  auto options = options_in(dir.path());
  REQUIRE(open_local_store(options).value()->txn_wait({{}, {put("key", "value")}}).ok());
  const std::string obstacle = options.dir + "/state.adopt";  // no copy can begin while this marker exists
  options.on_event = [&](const std::string& event) {
    if (event.contains("has failed so far")) std::filesystem::remove(obstacle);
  };
  auto store = open_local_store(options).value();
  for (const std::string& table : tables_by_size(options.dir + "/state")) spoil_file(table, 0);
  std::ofstream(obstacle).close();
  store.reset();
  REQUIRE_FALSE(std::filesystem::exists(obstacle));
  const auto opened = open_local_store(options);
  REQUIRE(opened.ok());
  CHECK((*opened)->get("key").ok());
}

TEST_CASE("a quiet store flushes its state once an hour") {
  const TempDir dir;
  StepClock clock;
  auto options = options_in(dir.path());
  options.clock = &clock;
  const auto store = open_local_store(options).value();
  REQUIRE(store->txn_wait({{}, {put("key", "value")}}).ok());
  REQUIRE(tables_by_size(options.dir + "/state").empty());
  clock.now += 3'600'000;
  CHECK(eventually([&] { return !tables_by_size(options.dir + "/state").empty(); }));
}

TEST_CASE("everything is there after a restart, and watches resume") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  std::string before;
  {
    const auto store = open_local_store(options).value();
    for (int i = 0; i < 300; ++i) {
      REQUIRE(store
                  ->txn_wait(
                      {{}, {put("k" + std::to_string(i % 50), std::string(2000, 'v') + std::to_string(i))}})
                  .ok());
    }
    REQUIRE(store->txn_wait({{}, {remove("k7", "bye")}}).ok());
    before = show(store->range({}).value().entries);
  }
  const auto store = open_local_store(options).value();
  CHECK(store->revision() == 301);
  CHECK(show(store->range({}).value().entries) == before);
  Revision progress = 0;
  const auto events = drain(store->watch("k7", 0 + 1).value().get(), 3, &progress).value();
  CHECK(events.size() == 7);
  CHECK(events.back()->entry->value == "bye");
  CHECK(progress == 301);
}

TEST_CASE("a store whose log is not mounted does not start with an empty one") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  const std::string log = options.dir + "/raft", elsewhere = dir.path() + "/unmounted";
  REQUIRE(open_local_store(options).value()->txn_wait({{}, {put("key", "value")}}).ok());
  std::filesystem::remove_all(options.dir + "/state");  // as if the state had never been flushed
  std::filesystem::rename(log, elsewhere);
  const auto opened = open_local_store(options);
  REQUIRE_FALSE(opened.ok());
  CHECK(opened.error().message.contains("has no log, but this store had one"));
  std::filesystem::remove_all(log);
  std::filesystem::rename(elsewhere, log);
  CHECK(open_local_store(options).value()->get("key").value()->value == "value");
}

TEST_CASE("a store does not start afresh if its only log file is empty or has a truncated header") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  REQUIRE(open_local_store(options).value()->txn_wait({{}, {put("key", "value")}}).ok());
  std::filesystem::remove_all(options.dir + "/state");  // as after a crash before the first flush
  std::filesystem::resize_file(options.dir + "/raft/00000000000000000001.wal", GENERATE(0u, 20u));
  const auto opened = open_local_store(options);
  REQUIRE_FALSE(opened.ok());
  CHECK(opened.error().message.contains("has no log, but this store had one"));
}

TEST_CASE("a store that lacks RocksDB's file CURRENT keeps its tables") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  const std::string current = options.dir + "/state/CURRENT", elsewhere = dir.path() + "/CURRENT";
  REQUIRE(open_local_store(options).value()->txn_wait({{}, {put("key", "value")}}).ok());
  std::filesystem::rename(current, elsewhere);
  for (int start = 0; start < 2; ++start) {
    const auto opened = open_local_store(options);
    REQUIRE_FALSE(opened.ok());
    CHECK(opened.error().message.contains("CURRENT is missing"));
  }
  std::filesystem::rename(elsewhere, current);
  CHECK(open_local_store(options).value()->get("key").value()->value == "value");
}

TEST_CASE("a store whose disk hangs reports this, and refuses the requests that it has not begun") {
  const std::unique_ptr<Store> store = std::move(open_memory_store().value());
  std::promise<void> begun, disk;
  // The thread that writes to the disk also runs the callbacks. So a callback that blocks simulates a hanging
  // disk.
  store->txn({{}, {put("a", "1")}}, [&](const Result<TxnResult>&) {
    begun.set_value();
    disk.get_future().wait();
  });
  begun.get_future().wait();
  CHECK(store->stats().serving);
  auto waiting = std::async(std::launch::async, [&] { return store->txn_wait({{}, {put("b", "1")}}); });
  REQUIRE(eventually([&] { return !store->stats().serving; }));
  CHECK(store->stats().not_serving_reason.contains("disk"));
  CHECK(store->txn_wait({{}, {put("c", "1")}}).error().code == ErrorCode::kUnavailable);
  CHECK(waiting.get().error().code == ErrorCode::kUnavailable);
  disk.set_value();
  REQUIRE(eventually([&] { return store->stats().serving; }));
  CHECK(store->txn_wait({{}, {put("d", "1")}}).ok());
  CHECK(store->get("a").ok());
  CHECK_FALSE(store->get("b").ok());
}

// For the store, a process that is paused during a write looks like this: seconds pass, and no thread asks.
TEST_CASE("the first requests after a pause wait for the write that it has interrupted") {
  const std::unique_ptr<Store> store = std::move(open_memory_store().value());
  std::promise<void> begun, resumed;
  store->txn({{}, {put("a", "1")}}, [&](const Result<TxnResult>&) {
    begun.set_value();
    resumed.get_future().wait();
  });
  begun.get_future().wait();
  CHECK(store->stats().serving);
  std::this_thread::sleep_for(std::chrono::milliseconds(5'100));
  std::promise<bool> written;
  store->txn({{}, {put("b", "1")}}, [&](const Result<TxnResult>& result) { written.set_value(result.ok()); });
  resumed.set_value();
  CHECK(written.get_future().get());
}

TEST_CASE("a store without other members recreates a damaged file LIFE") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  REQUIRE(open_local_store(options).value()->txn_wait({{}, {put("key", "value")}}).ok());
  std::ofstream(options.dir + "/LIFE") << "damaged";
  CHECK(open_local_store(options).value()->get("key").value()->value == "value");
  // A missing log is still detected.
  std::ofstream(options.dir + "/LIFE") << "damaged";
  std::filesystem::remove_all(options.dir + "/raft");
  CHECK_FALSE(open_local_store(options).ok());
}

TEST_CASE("a store whose directory or log is moved away takes no more writes") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  const auto store = open_local_store(options).value();
  REQUIRE(store->txn_wait({{}, {put("key", "value")}}).ok());
  const std::string part = GENERATE("", "/raft");
  std::filesystem::rename(options.dir + part, dir.path() + "/elsewhere");
  // The store checks its paths several times a second.
  CHECK(eventually([&] { return !store->txn_wait({{}, {put("key", "lost")}}).ok(); }));
  CHECK(store->stats().not_serving_reason.contains("was moved or deleted"));
}

TEST_CASE("a store refuses a data directory that is in use or has an unknown format") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  {
    const auto store = open_local_store(options).value();
    const auto second = open_local_store(options);
    REQUIRE_FALSE(second.ok());
    CHECK(second.error().code == ErrorCode::kUnavailable);
    CHECK(second.error().message.contains("another process"));
  }
  CHECK(open_local_store(options).ok());
  // Format 2 differs only in the allowed commands.
  std::ofstream(options.dir + "/FORMAT") << "coxswain store 2\n";
  CHECK(open_local_store(options).ok());
  std::string format;
  std::getline(std::ifstream(options.dir + "/FORMAT"), format);
  CHECK(format == "coxswain store 3");
  std::ofstream(options.dir + "/FORMAT") << "coxswain store 4\n";
  CHECK(open_local_store(options).error().code == ErrorCode::kInvalidArgument);
  std::ofstream(options.dir + "/FORMAT") << "garbage\n";
  CHECK(open_local_store(options).error().code == ErrorCode::kCorruption);
  std::filesystem::remove(options.dir + "/FORMAT");
  CHECK(open_local_store(options).error().code == ErrorCode::kCorruption);
  LocalStoreOptions nowhere;
  nowhere.dir = dir.path() + "/missing/store";
  CHECK_FALSE(open_local_store(nowhere).ok());
}

TEST_CASE("old versions of objects that change all the time do not fill the disk") {
  constexpr std::size_t kDisk = 24u << 20, kValue = 100'000;
  const TempDir dir;
  StepClock clock;
  auto options = options_in(dir.path());
  options.clock = &clock;
  options.limits.max_disk_bytes = kDisk;
  const auto store = open_local_store(options).value();
  const auto random = seeded_random(1);
  std::vector<std::uint64_t> numbers(kValue / sizeof(std::uint64_t));  // incompressible data
  for (std::size_t i = 0; i < 2 * kDisk / kValue; ++i) {
    INFO(i);
    clock.now += 100;
    std::generate(numbers.begin(), numbers.end(), [&] { return random->next(); });
    std::string value(reinterpret_cast<const char*>(numbers.data()), kValue);
    const auto written = store->txn_wait({{}, {put("k" + std::to_string(i % 4), std::move(value))}});
    INFO((written.ok() ? "" : written.error().message));
    REQUIRE(written.ok());
  }
  CHECK(store->stats().compacted > 0);
}

// Fills a real file system, so that both the log's preallocation and RocksDB's flushes run out of space.
TEST_CASE("a full file system: reads continue, writes are refused, and the store recovers by itself") {
  const TempDir dir;
  const std::string mount_point = dir.path() + "/disk";
  std::filesystem::create_directory(mount_point);
  if (::mount("tmpfs", mount_point.c_str(), "tmpfs", 0, "size=6m") != 0) {
    WARN("skipped: mounting a tmpfs needs root");
    return;
  }
  {
    LocalStoreOptions options = options_in(mount_point);
    options.log_segment_bytes = 512 << 10;
    const auto store = open_local_store(options).value();
    Revision last = 0;
    // Writes incompressible values to new keys, until the log and then the state fill the disk.
    const auto random = seeded_random(3);
    Error refused;
    for (int i = 0; i < 20000; ++i) {
      std::string value;
      for (int j = 0; j < 400; ++j) value += std::to_string(random->next() % 100000);
      const auto result = store->txn_wait({{}, {put("k" + std::to_string(i), value)}});
      if (result.ok()) last = result->revision;
      if (!result.ok()) CHECK(result.error().code == ErrorCode::kResourceExhausted);
      // After a refusal, the store shortens its log, and may have free space again at once.
      if (result.ok() || !store->stats().read_only) continue;
      refused = result.error();
      break;
    }
    REQUIRE(last > 100);
    CHECK(refused.code == ErrorCode::kResourceExhausted);
    INFO(store->stats().read_only_reason);
    CHECK(store->revision() == last);
    CHECK(store->range({}).value().entries.size() == static_cast<std::size_t>(last));
    REQUIRE(::mount("tmpfs", mount_point.c_str(), "tmpfs", MS_REMOUNT, "size=64m") == 0);
    CHECK(eventually([&] { return store->txn_wait({{}, {put("after", "x")}}).ok(); }));
    CHECK_FALSE(store->stats().read_only);
    CHECK(store->get("k0").ok());
  }
  {
    const auto store = open_local_store(options_in(mount_point)).value();
    CHECK(store->get("after").ok());
    CHECK(store->get("k100").ok());
  }
  CHECK(::umount2(mount_point.c_str(), MNT_DETACH) == 0);
}

// Fills the free space of a file system, as other programs on the same disk would.
void fill(const std::string& path) {
  std::ofstream out(path, std::ios::binary | std::ios::app);
  for (std::size_t size = 64 << 10; size >= 512; size /= 2) {
    const std::string bytes(size, 'x');
    while (out.write(bytes.data(), static_cast<std::streamsize>(size)).flush()) continue;
    out.clear();
  }
}

// Deletions can outrun the threads that flush and merge the files. The store then advises a retry, and that
// retry must succeed.
Result<TxnResult> remove_with_retries(Store& store, const Op& removal) {
  Result<TxnResult> result = TxnResult();
  REQUIRE(eventually([&] {
    result = store.txn_wait({{}, {removal}});
    return result.ok() || !result.error().message.contains("retry after earlier deletions");
  }));
  return result;
}

TEST_CASE(
    "a full file system can be emptied through the store, whatever filled it, and also after restarts") {
  const TempDir dir;
  const std::string mount_point = dir.path() + "/disk";
  std::filesystem::create_directory(mount_point);
  if (::mount("tmpfs", mount_point.c_str(), "tmpfs", 0, "size=24m") != 0) {
    WARN("skipped: mounting a tmpfs needs root");
    return;
  }
  const bool others = GENERATE(false, true);
  const bool restart = GENERATE(false, true);
  CAPTURE(others, restart);
  LocalStoreOptions options = options_in(mount_point);
  options.log_segment_bytes = 512 << 10;
  std::vector<std::string> events;
  std::mutex mutex;
  options.on_event = [&](const std::string& text) {
    const std::lock_guard lock(mutex);
    events.push_back(text);
  };
  {
    auto store = open_local_store(options).value();
    const auto random = seeded_random(3);
    Result<TxnResult> result = TxnResult();
    int count = 0;
    bool read_only = false;
    for (; result.ok() && count < 20'000; ++count) {
      std::string value;
      for (int j = 0; j < 4000; ++j) value += static_cast<char>('!' + random->below(90));
      // After a refusal, the store shortens its log, and may have free space again at once.
      for (int attempt = 0; attempt < 10; ++attempt) {
        result = store->txn_wait({{}, {put("k" + std::to_string(count), value)}});
        read_only = !result.ok() && store->stats().read_only;
        if (result.ok() || read_only) break;
      }
    }
    CHECK(read_only);
    REQUIRE_FALSE(result.ok());
    CHECK(result.error().code == ErrorCode::kResourceExhausted);
    CHECK(result.error().message.contains("database space exceeded"));
    CHECK(count > 500);
    if (others) fill(mount_point + "/images");
    if (restart) {
      store.reset();
      store = open_local_store(options).value();
    }
    std::map<std::string, int> refusals;
    for (int i = 0; i + 1 < count; ++i) {
      const std::string key = "k" + std::to_string(i);
      const std::string final_state(store->get(key).value()->value);
      const auto removed = remove_with_retries(*store, remove(key, final_state));
      if (!removed.ok()) ++refusals[removed.error().message];
    }
    for (const auto& [why, times] : refusals) UNSCOPED_INFO(times << " times: " << why);
    CHECK(refusals.empty());
    CHECK(store->count("k") == 0);
    std::filesystem::remove(mount_point + "/images");
    const bool resumes = eventually([&] { return (result = store->txn_wait({{}, {put("new", "x")}})).ok(); });
    INFO((resumes ? "" : result.error().message));
    CHECK(resumes);
    const std::lock_guard lock(mutex);
    REQUIRE_FALSE(events.empty());
    CHECK(events.front().contains("new data is refused"));
  }
  CHECK(::umount2(mount_point.c_str(), MNT_DETACH) == 0);
}

// The process that gets killed: it reports each acknowledged write through a pipe. It runs as a separate
// program, not just a fork, because RocksDB's threads do not survive a fork.
TEST_CASE("the writer process for the kill -9 test", "[.child]") {
  const char* dir = std::getenv("COXSWAIN_TEST_DIR");
  const char* pipe_text = std::getenv("COXSWAIN_TEST_PIPE");
  REQUIRE((dir != nullptr && pipe_text != nullptr));
  const int pipe = std::atoi(pipe_text);
  const auto store = open_local_store(options_in(dir)).value();
  std::atomic<int> in_flight{0};
  for (std::uint64_t i = 0;; ++i) {
    while (in_flight > 20) ::usleep(50);
    ++in_flight;
    store->txn({{}, {put_spliced("k" + std::to_string(i % 97), std::string(i % 1500, 'v'), 0)}},
               [&, key = i % 97](const Result<TxnResult>& result) {
                 const std::int64_t line[2] = {static_cast<std::int64_t>(key), result.value().revision};
                 if (::write(pipe, line, sizeof line) != sizeof line) ::_exit(1);
                 --in_flight;
               });
  }
}

TEST_CASE("kill -9 under write load, again and again") {
  const TempDir dir;
  const auto options = options_in(dir.path());
  std::map<std::int64_t, Revision> acknowledged;
  Revision highest = 0;
  for (int round = 0; round < 50; ++round) {
    CAPTURE(round);
    int fds[2];
    REQUIRE(::pipe(fds) == 0);
    const pid_t child = ::fork();
    REQUIRE(child >= 0);
    if (child == 0) {
      ::setenv("COXSWAIN_TEST_DIR", dir.path().c_str(), 1);
      ::setenv("COXSWAIN_TEST_PIPE", std::to_string(fds[1]).c_str(), 1);
      ::close(fds[0]);
      ::execl("/proc/self/exe", "store_local_test", "[.child]", static_cast<char*>(nullptr));
      ::_exit(127);
    }
    ::close(fds[1]);
    std::int64_t line[2];
    const int enough = 20 + round * 13;
    Revision first = 0;
    for (int seen = 0; ::read(fds[0], line, sizeof line) == sizeof line; ++seen) {
      if (first == 0) first = line[1];
      acknowledged[line[0]] = line[1];
      highest = std::max(highest, line[1]);
      if (seen == enough) ::kill(child, SIGKILL);
    }
    ::close(fds[0]);
    int status = 0;
    REQUIRE(::waitpid(child, &status, 0) == child);
    REQUIRE((WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL));
    const auto store = open_local_store(options).value();
    REQUIRE(store->revision() >= highest);
    for (const auto& [key, revision] : acknowledged) {
      const auto entry = store->get("k" + std::to_string(key)).value();
      REQUIRE(entry->mod_revision >= revision);
      const std::string text = std::to_string(entry->mod_revision);
      REQUIRE(entry->value.substr(0, text.size()) == text);
    }
    highest = store->revision();
  }
}

}  // namespace
}  // namespace coxswain::store::testing
