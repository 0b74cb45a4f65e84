#include "libs/http/byte_budget.h"

#include <catch2/catch.hpp>

using namespace coxswain::http;

namespace {
constexpr std::size_t kStep = 64 * 1024;
}

TEST_CASE("one holder cannot take more than its share, nor all together more than there is") {
  ByteBudget budget(100, 40);
  CHECK(budget.take("a", 40));
  CHECK_FALSE(budget.take("a", 1));
  CHECK(budget.take("b", 30));
  CHECK(budget.take("c", 30));
  CHECK_FALSE(budget.take("d", 1));
  budget.give("a", 10);
  CHECK(budget.take("d", 10));
  budget.give("a", 1000);  // never more than it has
  CHECK(budget.held() == 70);
  CHECK_FALSE(budget.take("e", static_cast<std::size_t>(-1)));
}

TEST_CASE("one large request may exceed its share if there is room") {
  ByteBudget budget(100, 40);
  CHECK(budget.take("a", 500));
  CHECK_FALSE(budget.take("b", 1));
  budget.give("a", 500);
  CHECK(budget.take("b", 10));
  CHECK_FALSE(budget.take("a", 91));
  CHECK(budget.take("a", 90));
}

TEST_CASE("a holder's only request may grow beyond its share, but not beyond the budget") {
  ByteBudget budget(8 * kStep, 2 * kStep);
  HeldBytes first, second;
  CHECK(first.resize(budget, "a", 2 * kStep));
  CHECK(first.resize(budget, "a", 5 * kStep));
  CHECK_FALSE(second.resize(budget, "a", kStep));
  CHECK(second.resize(budget, "b", kStep));
  CHECK(first.resize(budget, "a", 7 * kStep));
  CHECK_FALSE(first.resize(budget, "a", 8 * kStep));
  second.release();
  CHECK(first.resize(budget, "a", 8 * kStep));
  CHECK_FALSE(first.resize(budget, "a", 9 * kStep));
}

TEST_CASE("a request holds what it has grown to, until it ends") {
  ByteBudget budget(4 * kStep, 3 * kStep);
  {
    HeldBytes small;
    CHECK(small.resize(budget, "a", HeldBytes::kFree));
    CHECK(budget.held() == 0);
    HeldBytes big;
    CHECK(big.resize(budget, "a", HeldBytes::kFree + 1));
    CHECK(budget.held() == kStep);
    CHECK(big.resize(budget, "a", 3 * kStep));
    CHECK_FALSE(big.resize(budget, "a", 4 * kStep + 1));
    CHECK(budget.held() == 3 * kStep);
    CHECK_FALSE(small.resize(budget, "a", kStep));
    HeldBytes moved = std::move(big);
    big.release();
    CHECK(budget.held() == 3 * kStep);
    CHECK(moved.resize(budget, "a", kStep));
    CHECK(budget.held() == kStep);
  }
  CHECK(budget.held() == 0);
}
