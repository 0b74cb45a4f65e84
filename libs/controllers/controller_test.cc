#include <atomic>
#include <thread>
#include <catch2/catch.hpp>

#include "libs/common/base/sleep.h"
#include "libs/controllers/controller.h"

namespace coxswain {

TEST_CASE("work queue: a key that is due in a thousand years causes no busy waiting") {
  struct CountingClock : Clock {
    std::int64_t now_ms() const override { return ++asked, 0; }
    std::int64_t unix_ms() const override { return 0; }
    mutable std::atomic<int> asked{0};
  } clock;
  WorkQueue queue({}, clock);
  queue.add_after("a", 1'000LL * 365 * 86'400'000);
  std::jthread worker([&](std::stop_token stop) { queue.get(stop); });
  sleep_for_ms(50, {});
  CHECK(clock.asked < 10);
}

TEST_CASE("work queue: a delay of years is capped") {
  ManualClock clock;
  WorkQueue queue({}, clock);
  queue.add_after("deleted", 50LL * 365 * 86'400'000);
  clock.advance_ms(WorkQueue::kLongestDelayMs);
  queue.add("other");
  REQUIRE(queue.get() == "other");
  CHECK(queue.size() == 1);
}

TEST_CASE("work queue: one worker per key, dirty keys return, delays, back-off") {
  ManualClock clock;
  WorkQueue queue({.backoff_min_ms = 10, .backoff_max_ms = 35, .capacity = 3}, clock);
  REQUIRE(queue.add("a"));
  REQUIRE(queue.add("a"));
  REQUIRE(queue.size() == 1);
  REQUIRE(queue.get() == "a");
  REQUIRE(queue.add("a"));
  REQUIRE(queue.size() == 0);  // the key is in progress, so only done() requeues it
  queue.done("a");
  REQUIRE(queue.get() == "a");
  queue.done("a");
  REQUIRE(queue.idle());

  queue.add_after("b", 100);
  queue.add_after("b", 50);  // the earlier due time wins
  queue.add_after("b", 200);
  clock.advance_ms(50);
  REQUIRE(queue.get() == "b");
  queue.done("b");
  clock.advance_ms(500);
  REQUIRE(queue.idle());

  for (const std::int64_t expected : {10, 20, 35, 35}) {
    queue.add_backoff("c");
    queue.add("x");
    REQUIRE(queue.get() == "x");
    queue.done("x");
    clock.advance_ms(expected - 1);
    REQUIRE_FALSE(queue.idle());
    REQUIRE(queue.size() == 0);
    clock.advance_ms(1);
    REQUIRE(queue.get() == "c");
    queue.done("c");
  }
  REQUIRE(queue.failures("c") == 4);
  queue.forget("c");
  REQUIRE(queue.failures("c") == 0);

  REQUIRE((queue.add("1") && queue.add("2") && queue.add("3")));
  REQUIRE_FALSE(queue.add("4"));
  queue.shutdown();
  REQUIRE_FALSE(queue.get().has_value());
}

TEST_CASE("work queue: namespaces take turns, and each keeps its order") {
  struct Row {
    const char* why;
    std::vector<std::string> added, order;
  };
  const std::vector<Row> rows = {
      {"one namespace", {"a/3", "a/1", "a/2"}, {"a/3", "a/1", "a/2"}},
      {"one with many keys, one with a few",
       {"a/1", "a/2", "a/3", "a/4", "b/1", "b/2"},
       {"a/1", "b/1", "a/2", "b/2", "a/3", "a/4"}},
      {"cluster keys are a group of their own", {"x", "y", "a/1", "z"}, {"x", "a/1", "y", "z"}},
      {"a name with a slash behind the namespace", {"a/1/x", "a/1/y", "b/1"}, {"a/1/x", "b/1", "a/1/y"}},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    WorkQueue queue;
    for (const std::string& key : row.added) REQUIRE(queue.add(key));
    CHECK(queue.size() == row.added.size());
    std::vector<std::string> order;
    while (queue.size() > 0) {
      order.push_back(*queue.get());
      queue.done(order.back());
    }
    CHECK(order == row.order);
    CHECK(queue.idle());
  }
}

TEST_CASE("work queue: a namespace whose keys are constantly requeued does not delay others") {
  ManualClock clock;
  WorkQueue queue({}, clock);
  for (int i = 0; i < 1'000; ++i) queue.add_after("many/" + std::to_string(i), 10);
  clock.advance_ms(10);
  for (int round = 0; round < 100; ++round) {
    queue.add("few/" + std::to_string(round));
    int before = 0;
    for (std::string key; !key.starts_with("few/"); ++before) {
      key = *queue.get();
      if (key.starts_with("many/")) queue.add(key);  // the object changes during its reconciliation
      queue.done(key);
    }
    CHECK(before <= 2);
  }
}

TEST_CASE("work queue: slow keys wait behind fast keys, but do not starve") {
  ManualClock clock;
  WorkQueue queue({}, clock);
  const auto work = [&](std::int64_t ms) {
    const std::string key = *queue.get();
    clock.advance_ms(ms);
    queue.done(key);
    return key;
  };
  for (int i = 0; i < 50; ++i) queue.add("many-" + std::to_string(i) + "/large");
  for (int i = 0; i < 50; ++i) work(100);
  for (int i = 0; i < 50; ++i) queue.add("many-" + std::to_string(i) + "/large");
  queue.add("other/small");
  CHECK(work(1) == "other/small");
  int slow = 0;
  for (int i = 0; i < 100; ++i) {
    queue.add("other/" + std::to_string(i));
    slow += work(1).ends_with("/large") ? 1 : 0;
  }
  CHECK(slow == 10);
}

TEST_CASE("controller retries a key after an exception") {
  std::atomic<int> calls{0};
  Controller controller({.name = "t", .queue = {.backoff_min_ms = 1}},
                        [&](const std::string& key) -> ReconcileResult {
                          if (++calls == 1) static_cast<void>(key.at(key.size()));
                          return Requeue::none();
                        });
  controller.start();
  controller.enqueue("k");
  for (int i = 0; i < 10'000 && calls < 2; ++i) sleep_for_ms(2, {});
  CHECK(calls == 2);
}

TEST_CASE("a postponed reconciliation does not reset the back-off") {
  std::atomic<int> calls{0};
  Controller controller({.name = "t", .queue = {.backoff_min_ms = 1}},
                        [&](const std::string&) -> ReconcileResult {
                          if (++calls % 2 == 0) return Requeue::postponed(0);
                          return api::Status{};
                        });
  controller.start();
  controller.enqueue("k");
  for (int i = 0; i < 10'000 && calls < 8; ++i) sleep_for_ms(2, {});
  CHECK(controller.queue().failures("k") >= 4);
}

TEST_CASE("controller retries failures and never runs a key twice at once") {
  std::atomic<int> running{0}, calls{0};
  std::atomic<bool> overlapped{false};
  Controller controller({.name = "t", .workers = 4, .queue = {.backoff_min_ms = 1}},
                        [&](const std::string&) -> ReconcileResult {
                          if (running.fetch_add(1) != 0) overlapped = true;
                          std::this_thread::sleep_for(std::chrono::milliseconds(2));
                          running.fetch_sub(1);
                          if (calls.fetch_add(1) < 3) return api::Status{};
                          return Requeue::none();
                        });
  controller.start();
  for (int i = 0; i < 20; ++i) {
    controller.enqueue("k");
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  for (int i = 0; i < 20'000 && !(calls >= 4 && controller.queue().idle()); ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
  }
  controller.stop();
  REQUIRE(calls >= 4);
  REQUIRE_FALSE(overlapped);
}

}  // namespace coxswain
