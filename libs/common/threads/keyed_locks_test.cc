#include "libs/common/threads/keyed_locks.h"

#include <future>

#include <catch2/catch.hpp>

using coxswain::KeyedLocks;

TEST_CASE("a held key delays only those who want the same key, and only until their time-out") {
  KeyedLocks locks;
  KeyedLocks::Lock first = locks.lock("a", 0);
  REQUIRE(first != nullptr);
  CHECK(locks.lock("b", 0) != nullptr);
  CHECK(locks.lock("a", 5) == nullptr);
  auto waiter = std::async(std::launch::async, [&] { return locks.lock("a", 60'000) != nullptr; });
  first.reset();
  CHECK(waiter.get());
  CHECK(locks.lock("a", 0) != nullptr);
}
