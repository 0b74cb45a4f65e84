#include "services/kubelet/runtime/cri/log_files.h"

#include <catch2/catch.hpp>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <thread>

using namespace coxswain;
using namespace coxswain::kubelet;
using namespace coxswain::kubelet::cri;

namespace {

struct LogFolder {
  LogFolder() { REQUIRE(::mkdtemp(path.data()) != nullptr); }
  ~LogFolder() { std::filesystem::remove_all(path); }
  void write(const std::string& line) const {
    std::ofstream(path + "/log", std::ios::app) << "1970-01-01T00:00:01Z stdout F " << line << "\n";
  }
  std::string read(const LogOptions& options, const std::function<bool()>& runs = nullptr) const {
    std::string out;
    const auto take = [&](std::string_view bytes) { return !(out += bytes).empty(); };
    CHECK(read_log(turns, "default", path, options, runs, take, {}).ok());
    return out;
  }
  mutable LogTurns turns{1};
  std::string path = std::filesystem::temp_directory_path() / "coxswain-log-XXXXXX";
};

}  // namespace

TEST_CASE("records become the text that the program has written") {
  const std::string log =
      "1970-01-01T00:00:01.5Z stdout P long \nrubbish\n1970-01-01T00:00:01.6Z stdout F line\n"
      "1970-01-01T01:00:02+01:00 stderr F \n1970-01-01T00:00:03Z stdout F not whole";
  CHECK(LogRecords(parse_log_record, {}).feed(log) == "long line\n\n");
  CHECK(LogRecords(parse_log_record, {.timestamps = true}).feed(log) ==
        "1970-01-01T00:00:01.5Z long line\n1970-01-01T01:00:02+01:00 \n");
  CHECK(LogRecords(parse_log_record, {.since_unix_s = 2}).feed(log) == "\n");
  CHECK(LogRecords(parse_log_record, {.since_unix_s = 3}).feed(log).empty());
  CHECK(LogRecords(parse_log_record, {})
            .feed("t stdout F " + std::string(2 << 20, 'x') + "\nt stdout F next\n") == "next\n");
}

TEST_CASE("a program cannot begin a line with a timestamp of its own") {
  CHECK(LogRecords(parse_log_record, {.timestamps = true})
            .feed("1 stdout P a\n2 stderr F \n3 stdout F 9 b\n") == "1 a\n3 9 b\n");
}

TEST_CASE("a log keeps five files, which are read as one stream") {
  const LogFolder folder;
  CHECK(folder.read({}).empty());
  for (int i = 1; i <= 7; ++i) {
    CHECK(rotate_log(folder.path, 60));
    folder.write("a" + std::to_string(i));
    CHECK_FALSE(rotate_log(folder.path, 60));
    folder.write("b" + std::to_string(i));
  }
  CHECK(folder.read({}) == "a3\nb3\na4\nb4\na5\nb5\na6\nb6\na7\nb7\n");
  CHECK(folder.read({.tail = 0}).empty());
  CHECK(folder.read({.tail = 2}) == "a7\nb7\n");
  CHECK(folder.read({.tail = 3}) == "b6\na7\nb7\n");
  CHECK(folder.read({.tail = 99}) == folder.read({}));
  const std::string large(100'000, 'x');
  folder.write(large);
  CHECK(rotate_log(folder.path, 60));
  CHECK(folder.read({}) == "a7\nb7\n" + large + "\n");  // the large file has displaced the older files
  CHECK(folder.read({.tail = 2}) == "b7\n" + large + "\n");
}

TEST_CASE("a reader follows a log from file to file until the container ends") {
  const LogFolder folder;
  int looks = 0;
  const auto runs = [&] {
    folder.write(std::to_string(++looks));
    rotate_log(folder.path, 60);
    return looks < 5;
  };
  CHECK(folder.read({.follow = true}, runs) == "1\n2\n3\n4\n5\n");
}

TEST_CASE("a reader works only in its turn, and has no turn while it waits for its client or for lines") {
  const LogFolder folder;
  folder.write("a");
  std::stop_source stopped;
  stopped.request_stop();
  int free = 0, busy = 0;
  const auto try_slot = [&] {
    if (!folder.turns.enter("other", stopped.get_token())) return ++busy;
    folder.turns.leave();
    return ++free;
  };
  const LogOptions options = GENERATE(LogOptions{}, LogOptions{.tail = 0}, LogOptions{.since_unix_s = 9});
  const auto runs = [&] { return try_slot() < 3; };
  const auto take = [&](std::string_view) { return try_slot() > 0; };

  REQUIRE(folder.turns.enter("other", {}));
  std::atomic<bool> ended = false;
  std::jthread reader([&] {
    (void)read_log(folder.turns, "default", folder.path, options, nullptr, take, {});
    ended = true;
  });
  while (folder.turns.waiting() == 0 && !ended) std::this_thread::yield();
  CHECK_FALSE(ended);
  folder.turns.leave();
  reader.join();

  LogOptions following = options;
  following.follow = true;
  CHECK(read_log(folder.turns, "default", folder.path, following, runs, take, {}).ok());
  CHECK(free >= 3);
  CHECK(busy == 0);
}
