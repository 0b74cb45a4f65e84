#include "libs/http/byte_budget.h"

#include <string>
#include <catch2/catch.hpp>

#include "libs/http/chunks.h"

using namespace coxswain::http;

namespace {
constexpr std::size_t kStep = 64 * 1024;
// Only this rank can use the whole budget.
Payer admin(const char* name) { return {name, Rank::kControlPlane}; }
}  // namespace

TEST_CASE(
    "a payer cannot exceed its share, and gets nothing beyond the total unless it stays within its limits") {
  ByteBudget budget(100, 40, 1);
  CHECK(budget.take(admin("a"), 40));
  CHECK_FALSE(budget.take(admin("a"), 1));
  CHECK(budget.take(admin("b"), 30));
  CHECK(budget.take(admin("c"), 30));
  CHECK_FALSE(budget.take(admin("d"), 16));  // more than half of what a and b have left
  budget.give(admin("a"), 10);
  CHECK(budget.take(admin("d"), 10));
  budget.give(admin("a"), 1000);  // releases no more than the payer holds
  CHECK(budget.held() == 70);
  CHECK_FALSE(budget.take(admin("e"), static_cast<std::size_t>(-1)));
}

TEST_CASE("one large request may exceed its share if there is room") {
  ByteBudget budget(100, 40, 1);
  CHECK(budget.take(admin("a"), 500));
  CHECK_FALSE(budget.take(admin("b"), 41));
  budget.give(admin("a"), 500);
  CHECK(budget.take(admin("b"), 10));
  CHECK_FALSE(budget.take(admin("a"), 91));
  CHECK(budget.take(admin("a"), 90));
}

TEST_CASE("a payer's only request may grow beyond its share, but not beyond the budget") {
  ByteBudget budget(8 * kStep, 2 * kStep, 1);
  HeldBytes first, second;
  CHECK(first.resize(budget, admin("a"), 2 * kStep));
  CHECK(first.resize(budget, admin("a"), 5 * kStep));
  CHECK_FALSE(second.resize(budget, admin("a"), kStep));
  CHECK(second.resize(budget, admin("b"), kStep));
  CHECK(first.resize(budget, admin("a"), 7 * kStep));
  CHECK_FALSE(first.resize(budget, admin("a"), 8 * kStep));
  second.release();
  CHECK(first.resize(budget, admin("a"), 8 * kStep));
  CHECK_FALSE(first.resize(budget, admin("a"), 9 * kStep));
}

TEST_CASE("a request holds its reserved bytes until it ends") {
  ByteBudget budget(4 * kStep, 3 * kStep, 1);
  {
    HeldBytes small;
    CHECK(small.resize(budget, admin("a"), HeldBytes::kFree));
    CHECK(budget.held() == 0);
    HeldBytes big;
    CHECK(big.resize(budget, admin("a"), HeldBytes::kFree + 1));
    CHECK(budget.held() == kStep);
    CHECK(big.resize(budget, admin("a"), 3 * kStep));
    CHECK_FALSE(big.resize(budget, admin("a"), 4 * kStep + 1));
    CHECK(budget.held() == 3 * kStep);
    CHECK_FALSE(small.resize(budget, admin("a"), kStep));
    HeldBytes moved = std::move(big);
    big.release();
    CHECK(budget.held() == 3 * kStep);
    CHECK(moved.resize(budget, admin("a"), kStep));
    CHECK(budget.held() == kStep);
  }
  CHECK(budget.held() == 0);
}

TEST_CASE("each rank has a reserve that payers of lower ranks cannot use up") {
  ByteBudget budget(800, 200, 25);
  const auto fill = [&](Rank rank) {
    for (int i = 0; i < 1000; ++i) budget.take({std::to_string(i), rank}, 1);
    return budget.held();
  };
  CHECK(fill(Rank::kStranger) == 200);
  CHECK(fill(Rank::kUser) == 600);
  CHECK(fill(Rank::kNode) == 700);
  CHECK(fill(Rank::kControlPlane) == 800);
}

TEST_CASE("an answer that is larger than the budget leaves higher ranks their room") {
  ByteBudget budget(800, 200, 25);
  CHECK(budget.take({"a"}, 5000));
  CHECK_FALSE(budget.take({"b"}, 201));
  CHECK_FALSE(budget.take(admin("a"), 201));
  CHECK(budget.take(admin("a"), 200));
}

TEST_CASE("answers beyond their shares leave room for others") {
  const Rank rank = GENERATE(Rank::kUser, Rank::kNode);
  const std::size_t step = GENERATE(1u, 200u, 600u, 5000u);
  ByteBudget budget(800, 200, 25);
  // Each identity of one tenant or node lets one answer grow as far as it can.
  for (const char* identity : {"a", "b", "c"}) {
    for (std::size_t held = 0; budget.take({identity, rank}, step, held);) held += step;
  }
  CHECK(budget.held() <= std::max<std::size_t>(step, 1200));
  CHECK(budget.take({"other"}, 25));
  CHECK_FALSE(budget.take({"large"}, 201));
  for (const char* identity : {"a", "b", "c"}) budget.give({identity, rank}, 5000);
  CHECK(budget.held() == 25);
  CHECK(budget.take({"large"}, 575));
}

TEST_CASE("a few payers with many requests leave room for others of their rank") {
  ByteBudget budget(800, 200, 25);
  const auto take_all = [&](const Payer& payer) {
    int taken = 0;
    while (budget.take(payer, 1)) ++taken;
    return taken;
  };
  CHECK(take_all({"a"}) == 200);
  CHECK(take_all({"b"}) == 200);
  CHECK(take_all({"c"}) == 100);
  CHECK(take_all({"d"}) == 50);
  CHECK(budget.take({"e"}, 50));
}

TEST_CASE("a chunk keeps little more memory than budgets count for it") {
  std::string text(100, 'x');
  text.reserve(1 << 20);
  const auto chunk = coxswain::http::Chunk::of(std::move(text));
  CHECK(std::static_pointer_cast<const std::string>(chunk.owner)->capacity() < 2048);
}

TEST_CASE("two parts of a text count with their gap, unless something else keeps the text alive") {
  Chunk whole = Chunk::of(std::string(1000, 'x'));
  const std::vector<Chunk> parts = {Chunk::literal("["),
                                    {whole.owner, whole.bytes.substr(0, 10)},
                                    {whole.owner, whole.bytes.substr(990)},
                                    Chunk::literal("]")};
  CHECK(memory_of(parts) == 4 * sizeof(Chunk));
  whole = {};
  CHECK(memory_of(parts) == 4 * sizeof(Chunk) + 1000);
}
