#include "libs/registry/authorization/searched_pods.h"

#include <optional>
#include <string>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("searched pods are cached by version, and dropped when they are no longer stored") {
  const Cluster cluster;
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, "/test/stays", "{}", store::kNoSplice});
  const Result<store::TxnResult> stored = cluster.store->txn_wait(txn);
  REQUIRE(stored.ok());
  const store::Entry& stays = *stored->entries.front();
  const auto gone = [](int i) { return store::make_entry("/test/" + std::to_string(i), "{}", 1, 1, 1); };

  SearchedPods pods(*cluster.store);
  pods.add(stays, ReferenceSet({{"secrets", "b"}, {"configmaps", "c"}, {"secrets", "ab"}, {"secrets", "b"}}));
  pods.add(*gone(0), {});
  CHECK(pods.names(*gone(0), "secrets", "b") == std::optional(false));
  for (int i = 1; i < 5'000; ++i) pods.add(*gone(i), {});
  CHECK_FALSE(pods.names(*gone(0), "secrets", "b").has_value());

  for (const std::string name : {"", "a", "ab", "b", "c"}) {
    CAPTURE(name);
    CHECK(pods.names(stays, "secrets", name) == std::optional(name == "ab" || name == "b"));
    CHECK(pods.names(stays, "configmaps", name) == std::optional(name == "c"));
  }
  const store::EntryPtr changed = store::make_entry(stays.key, "{}", 1, stays.mod_revision + 1, 2);
  CHECK_FALSE(pods.names(*changed, "secrets", "b").has_value());
}
