#include "libs/registry/write/turns.h"

#include <atomic>
#include <thread>
#include <utility>
#include <vector>
#include <catch2/catch.hpp>

using namespace coxswain::registry;

TEST_CASE("turns for a key are granted one at a time, in the order of the requests") {
  WriteTurns turns;
  std::vector<int> order;
  WriteTurns::Turn held;
  const auto wait = [&](int number) {
    return turns.take("a", "user", [&, number](WriteTurns::Turn turn) {
      order.push_back(number);
      held = std::move(turn);
    });
  };
  WriteTurns::Turn first = wait(0);
  REQUIRE(first != nullptr);
  CHECK(wait(1) == nullptr);
  CHECK(wait(2) == nullptr);
  CHECK(turns.take("b", "user", [](const WriteTurns::Turn&) {}) != nullptr);
  CHECK(order.empty());
  first.reset();
  CHECK(order == std::vector<int>{1});
  std::exchange(held, nullptr).reset();
  CHECK(order == std::vector<int>{1, 2});
  std::exchange(held, nullptr).reset();
  CHECK(wait(3) != nullptr);
}

TEST_CASE("a user with many waiting writes does not delay the turn of another user") {
  WriteTurns turns;
  WriteTurns::Turn first = turns.take("a", "x", [](const WriteTurns::Turn&) {});
  std::string order;
  for (const char* user : {"x", "x", "x", "y", "z", "y"})
    turns.take("a", user, [&, user](const WriteTurns::Turn&) { order += user; });
  first.reset();
  CHECK(order == "xyzxyx");
}

TEST_CASE("very many writes that give up their turns need no deep stack") {
  WriteTurns turns;
  WriteTurns::Turn first = turns.take("a", "user", [](const WriteTurns::Turn&) {});
  int given_up = 0;
  for (int i = 0; i < 200'000; ++i) {
    if (turns.take("a", "user", [&](const WriteTurns::Turn&) { ++given_up; })) FAIL("it was taken");
  }
  first.reset();
  CHECK(given_up == 200'000);
  CHECK(turns.take("a", "user", [](const WriteTurns::Turn&) {}) != nullptr);
}

TEST_CASE("turns of several threads never overlap") {
  WriteTurns turns;
  std::atomic<int> inside{0}, done{0};
  std::atomic<bool> overlap{false};
  const auto work = [&](const WriteTurns::Turn&) {
    if (inside.fetch_add(1) != 0) overlap = true;
    inside.fetch_sub(1);
    ++done;
  };
  {
    std::vector<std::jthread> threads;
    for (int t = 0; t < 4; ++t) {
      threads.emplace_back([&] {
        for (int i = 0; i < 2'000; ++i) {
          if (const WriteTurns::Turn turn = turns.take("a", "user", work)) work(turn);
        }
      });
    }
  }
  CHECK(done == 8'000);
  CHECK_FALSE(overlap);
}

TEST_CASE("no waiting write gets a lock after the shutdown") {
  WriteTurns turns;
  int woken = 0;
  const auto wake = [&](WriteTurns::Turn) { ++woken; };
  WriteTurns::Turn held = turns.take("key", "a", wake);
  CHECK(turns.take("key", "b", wake) == nullptr);
  turns.stop();
  CHECK(turns.take("key", "c", wake) == nullptr);
  held.reset();
  CHECK(woken == 0);
}
