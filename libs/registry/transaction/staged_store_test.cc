#include "libs/registry/transaction/staged_store.h"

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"
#include "libs/store/open.h"

namespace coxswain::registry {
namespace {

std::string any_key(Random& random) {
  return (random.below(2) == 0 ? "a/" : "b/") + std::to_string(random.below(12));
}

// Each write depends on its key and on another one, as `store` has them now.
store::Txn any_write(Random& random, const store::Store& store) {
  store::Txn txn;
  for (const std::string& key : std::set{any_key(random), any_key(random)}) {
    const store::EntryPtr entry = store.get(key).value_or(nullptr);
    txn.compares.push_back({key, entry == nullptr ? 0 : entry->mod_revision});
    const bool deletes = random.below(3) == 0;
    if (txn.ops.empty() || random.below(2) == 0)
      txn.ops.push_back(
          {deletes ? store::Op::Type::kDelete : store::Op::Type::kPut, key, std::to_string(random.next())});
  }
  return txn;
}

std::string page_of(const store::Store& store, const store::RangeRequest& request) {
  const store::RangeResult range = store.range(request).value();
  std::string text = std::to_string(store.count(request.prefix)) + (range.more ? " more" : "");
  for (const store::EntryPtr& entry : range.entries)
    text.append(" ").append(entry->key).append("=").append(entry->value);
  return text;
}

TEST_CASE("a staged store reads like a store with its writes, and commits them all or none") {
  const auto seed = GENERATE(range(1U, 41U));
  CAPTURE(seed);
  const auto random = seeded_random(seed);
  const auto below = store::open_memory_store().value(), expected = store::open_memory_store().value();
  StagedStore staged(*below);
  std::string stored;
  store::Txn last;
  for (int step = 0; step < 30; ++step) {
    if (step == 20) stored = page_of(*below, {});
    store::Store& target = step < 20 ? *below : staged;
    last = any_write(*random, target);
    REQUIRE(target.txn_wait(last).value().succeeded);
    REQUIRE(expected->txn_wait({.ops = last.ops}).ok());
    const store::RangeRequest request{.prefix = any_key(*random).substr(0, random->below(4)),
                                      .after = random->below(2) == 0 ? "" : any_key(*random),
                                      .limit = random->below(5)};
    REQUIRE(page_of(target, request) == page_of(*expected, request));
  }
  CHECK_FALSE(staged.txn_wait({.compares = {{last.ops[0].key, 1}}, .ops = last.ops}).value().succeeded);
  REQUIRE(page_of(*below, {}) == stored);
  const store::Txn sequence = staged.sequence();
  if (seed % 2 == 0) {
    const std::string& key = sequence.compares[random->below(sequence.compares.size())].key;
    REQUIRE(below->txn_wait({.ops = {{.key = key, .value = "of another client"}}}).ok());
    CHECK_FALSE(below->txn_wait(sequence).value().succeeded);
  } else {
    CHECK(below->txn_wait(sequence).value().succeeded);
    CHECK(page_of(*below, {}) == page_of(*expected, {}));
  }
}

}  // namespace
}  // namespace coxswain::registry
