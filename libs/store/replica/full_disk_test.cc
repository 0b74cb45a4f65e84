// Tests a disk that is full and also loses power. The log and RocksDB use the store's reserve
// (env/ballast.h), which must still be enough to delete everything.
#include <atomic>
#include <future>
#include <map>

#include <catch2/catch.hpp>

#include "libs/store/conformance/stores.h"
#include "libs/store/env/ballast.h"
#include "libs/store/env/fault_files.h"
#include "libs/store/replica/replica.h"

namespace coxswain::store::testing {
namespace {

class StepClock : public Clock {
 public:
  std::int64_t now_ms() const override { return now_.load(); }
  std::int64_t unix_ms() const override { return now_.load(); }
  void advance_ms(std::int64_t ms) { now_ += ms; }

 private:
  std::atomic<std::int64_t> now_{1'000'000};
};

struct Machine {
  explicit Machine(std::uint64_t seed) : env(seed), random(seeded_random(seed)) { env.set_space(4u << 20); }

  Result<std::unique_ptr<Store>> boot() {
    ReplicaOptions replica;
    replica.ballast = std::make_shared<BallastEnv>(env, "/data/reserve");
    MemberOptions& options = replica.member;
    options.raft.id = 1;
    options.initial.voters = {1};
    options.clock = &clock;
    COX_ASSIGN_OR_RETURN(options.engine,
                         open_rocksdb_engine(env, "/data/state",
                                             [of = replica.ballast](auto bytes) { return of->lend(bytes); }));
    options.env = replica.ballast.get();
    options.log_dir = "/data/raft";
    options.log_segment_bytes = options.checkpoint_log_bytes = 64u << 10;
    options.limits.retention_ms = 1000;
    return open_replica(std::move(replica));
  }
  // The store looks at the disk every 20 ms.
  Result<TxnResult> write_once(Store& store, const Op& op) {
    clock.advance_ms(20);
    return store.txn_wait({{}, {op}});
  }
  // Writes, and retries while the write is refused for a moment.
  Result<TxnResult> write(Store& store, const Op& op) {
    Result<TxnResult> done = write_once(store, op);
    for (int i = 0; i < 3000 && !done.ok() && !env.crashed(); ++i) {
      clock.advance_ms(1000);
      std::this_thread::sleep_for(std::chrono::milliseconds(20));
      done = write_once(store, op);
    }
    return done;
  }

  FaultEnv env;
  StepClock clock;
  const std::unique_ptr<Random> random;
  std::map<std::string, std::string> there;
  std::string unknown;  // the key whose deletion was interrupted by the last power cut
};

// Fills the disk with objects until they are refused. Then another program takes the remaining space.
std::string fill(Machine& machine) {
  const auto store = machine.boot();
  if (!store.ok()) return store.error().message;
  for (int i = 0; i < 5000; ++i) {
    std::string value;
    for (int j = 0; j < 3000; ++j) value += static_cast<char>('!' + machine.random->below(90));
    const std::string key = "k" + std::to_string(i);
    if (!machine.write_once(**store, put(key, value)).ok()) break;
    machine.there[key] = value;
  }
  const auto other = machine.env.open("/data/other", true);
  std::uint64_t size = 0;
  for (std::uint64_t more = 64u << 10; more > 0; more /= 2)
    while ((*other)->allocate(size + more).ok()) size += more;
  if (!(*other)->sync().ok() || !machine.env.sync_dir("/data").ok()) return "the disk cannot be filled";
  return machine.there.size() > 100 ? "" : "only " + std::to_string(machine.there.size()) + " objects fit";
}

std::string check(Store& store, Machine& machine) {
  const auto found = store.range({});
  if (!found.ok()) return found.error().message;
  std::map<std::string, std::string> now;
  for (const EntryPtr& entry : found->entries) now[std::string(entry->key)] = std::string(entry->value);
  if (now.count(machine.unknown) == 0) machine.there.erase(machine.unknown);
  return now == machine.there ? "" : "after a power cut there are other objects than before";
}

// Starts the store and deletes keys until the power fails, or until none are left.
std::string delete_some(Machine& machine) {
  const auto store = machine.boot();
  if (!store.ok()) return machine.env.crashed() ? "" : store.error().message;
  if (std::string wrong = check(**store, machine); !wrong.empty()) return wrong;
  while (!machine.there.empty()) {
    const auto& [key, value] = *machine.there.begin();
    const auto removed = machine.write(**store, remove(key, value));
    if (!removed.ok()) machine.unknown = key;
    if (!removed.ok()) return machine.env.crashed() ? "" : removed.error().message;
    machine.there.erase(machine.there.begin());
  }
  return "";
}

std::string delete_all(std::uint64_t seed) {
  Machine machine(seed);
  if (std::string wrong = fill(machine); !wrong.empty()) return wrong;
  for (int life = 0; !machine.there.empty(); ++life) {
    if (life < 5) machine.env.crash_after(static_cast<std::int64_t>(machine.random->below(800)));
    if (std::string wrong = delete_some(machine); !wrong.empty())
      return "life " + std::to_string(life) + ": " + wrong;
    machine.env.crash_after(0);
    machine.env.power_on();
  }
  if (!machine.env.remove("/data/other").ok()) return "the other program's file is gone";
  const auto store = machine.boot();
  if (!store.ok()) return store.error().message;
  const auto written = machine.write(**store, put("new", "x"));
  return written.ok() ? "" : written.error().message;
}

// The cases run in parallel, because RocksDB waits a second after each error.
TEST_CASE("on a full disk all keys can be deleted, despite a power cut at any step") {
  std::vector<std::future<std::string>> runs;
  for (std::uint64_t seed = 1; seed <= 8; ++seed)
    runs.push_back(std::async(std::launch::async, delete_all, seed));
  for (std::size_t i = 0; i < runs.size(); ++i) {
    CAPTURE(i + 1);
    CHECK(runs[i].get() == "");
  }
}

// Another program creates empty files until the disk has no inodes, though it has space.
TEST_CASE("without inodes new data is refused, and everything can be deleted, also after a restart") {
  Machine machine(1);
  machine.env.set_space(std::nullopt);
  machine.env.set_inodes(2000);
  constexpr int kObjects = 300;
  const auto key = [](int i) { return "k" + std::to_string(i); };
  const auto other = [](int i) { return "/data/other" + std::to_string(i); };
  int others = 0;
  {
    const auto store = machine.boot();
    REQUIRE(store.ok());
    for (int i = 0; i < kObjects; ++i)
      REQUIRE(machine.write(**store, put(key(i), std::string(3000, 'x'))).ok());
    while (machine.env.open(other(others), true).ok()) ++others;
    const auto refused = machine.write_once(**store, put("new", "x"));
    REQUIRE_FALSE(refused.ok());
    CHECK(refused.error().code == ErrorCode::kResourceExhausted);
    CHECK(refused.error().message.contains("inodes"));
    for (int i = 0; i < kObjects / 2; ++i) REQUIRE(machine.write(**store, remove(key(i), "")).ok());
  }
  const auto store = machine.boot();
  if (!store.ok()) FAIL(store.error().message);
  for (int i = kObjects / 2; i < kObjects; ++i) REQUIRE(machine.write(**store, remove(key(i), "")).ok());
  while (others > 0) REQUIRE(machine.env.remove(other(--others)).ok());
  CHECK(machine.write(**store, put("new", "x")).ok());
}

}  // namespace
}  // namespace coxswain::store::testing
