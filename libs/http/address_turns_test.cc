#include "libs/http/address_turns.h"

#include <catch2/catch.hpp>

using coxswain::http::AddressTurns;

TEST_CASE("addresses take turns, and the items of each address keep their order") {
  AddressTurns<int> turns;
  CHECK(turns.empty());
  for (int i = 0; i < 1000; ++i) turns.add("greedy", i);
  turns.add("modest", 5000);
  CHECK(turns.next() == 0);
  CHECK(turns.next() == 5000);
  CHECK(turns.next() == 1);
  turns.add("modest", 5001);
  turns.add("third", 6000);
  CHECK(turns.prefer_others("greedy"));
  CHECK(turns.next() == 5001);
  CHECK(turns.next() == 6000);
  CHECK_FALSE(turns.prefer_others("greedy"));
  for (int i = 2; i < 1000; ++i) REQUIRE(turns.next() == i);
  CHECK(turns.empty());
}

TEST_CASE("the newest item can go first, and pruning keeps the oldest") {
  AddressTurns<int> turns;
  for (int i = 0; i < 6; ++i) turns.add("a", i);
  turns.prune([](int i) { return i % 2 == 0; });
  CHECK(turns.oldest() == 0);
  for (const int wanted : {5, 3, 1, 0}) CHECK(turns.next(AddressTurns<int>::Pick::kNewest) == wanted);
  CHECK(turns.empty());
}
