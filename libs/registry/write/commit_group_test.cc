#include "libs/registry/write/commit_group.h"

#include <thread>
#include <catch2/catch.hpp>

#include "libs/registry/request/local_exchange.h"
#include "libs/store/write_burst.h"

namespace coxswain::registry {
namespace {

TEST_CASE("a thread collects its writes only while the groups become at least half full") {
  GroupingRule rule;
  const auto singles = [&] {
    int count = 0;
    while (!rule.groups_next_write()) ++count;
    return count;
  };
  constexpr int kPause = GroupingRule::kSingles;
  CHECK(singles() == kPause);
  const auto after = [&](std::size_t writes) {
    rule.group_closed(writes);
    return singles();
  };
  for (int i = 1; i < GroupingRule::kMisses; ++i) CHECK(after(3) == 0);
  CHECK(after(3) == kPause);
  CHECK(after(3) == kPause);
  CHECK(after(4) == 0);
  CHECK(after(3) == 0);
}

class ManualExchange : public LocalExchange {
 public:
  ManualExchange() : LocalExchange({}) {}
  void post(std::int64_t, std::function<void()> task) override { tasks_.push_back(std::move(task)); }
  void run_round() {
    for (const auto& task : std::exchange(tasks_, {})) task();
  }

 private:
  std::vector<std::function<void()>> tasks_;
};

TEST_CASE(
    "a group runs after a round when it is full, when that round adds nothing, and after three rounds") {
  // "w" is a write, and "-" a round of the event loop. The digits count the commits after each step.
  const auto row = GENERATE(table<std::string, std::string>(
      {{"w-", "01"}, {"ww--", "0002"}, {"wwwwwwww-", "000000008"}, {"ww-w-w-", "0000004"}}));
  std::string counts;
  std::thread([&] {  // a new thread has a new GroupingRule
    const auto exchange = std::make_shared<ManualExchange>();
    int commits = 0;
    const auto write = [&] {
      run_in_group(exchange, [&](SeenObjects&) {
        ++commits;
        return false;
      });
    };
    for (const char step : std::get<0>(row)) {
      step == 'w' ? write() : exchange->run_round();
      counts += std::to_string(commits);
    }
    exchange->run_round();
  })
      .join();
  CHECK(counts == std::get<1>(row));
}

TEST_CASE("the writes of a group alternate, and each of them ends on its own") {
  const auto exchange = std::make_shared<ManualExchange>();
  std::string steps;
  for (const int count : {3, 1, 2}) {
    run_in_group(exchange, [&steps, count, left = count](SeenObjects&) mutable {
      steps += std::to_string(count);
      return --left > 0;
    });
  }
  exchange->run_round();
  exchange->run_round();
  CHECK(steps == "312323");
}

TEST_CASE("the ninth write opens a new group") {
  const auto exchange = std::make_shared<ManualExchange>();
  std::string steps;
  for (const char name : std::string("abcdefghi")) {
    run_in_group(exchange, [&steps, name, left = 2](SeenObjects&) mutable {
      steps += name;
      return --left > 0;
    });
  }
  exchange->run_round();
  CHECK(steps == "abcdefghabcdefghii");
}

TEST_CASE("the end of a burst wakes the store") {
  std::mutex mutex;
  std::condition_variable sleeper;
  std::jthread writer;
  std::unique_lock lock(mutex);
  writer = std::jthread([&] {
    const std::lock_guard is_asleep(mutex);
    const store::WriteBurst burst;
    store::WriteBurst::wake(sleeper);
  });
  CHECK(sleeper.wait_for(lock, std::chrono::seconds(30)) == std::cv_status::no_timeout);
}

}  // namespace
}  // namespace coxswain::registry
