#include "libs/registry/write/signing_requests.h"

#include <algorithm>

#include "libs/registry/authorization/node_access.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {

api::ApiResult<void> drop_old_signing_requests(Attempt& attempt) {
  constexpr std::size_t kMostStored = 500;  // many machines may join with one token at the same time
  constexpr std::size_t kMostDropped = 4;   // more than one, so that an excess shrinks
  const Operation& operation = attempt.operation;
  if (!operation.writes("certificates.k8s.io", "certificatesigningrequests") ||
      operation.action != Action::kCreate || !is_node_or_joining(*operation.user))
    return {};
  const Selection own = Selection::of_field("spec.username", operation.user->name);
  const store::Sieve sieve = own.sieve(attempt.resource(), attempt.strategy());
  Result<store::RangeResult> range =
      attempt.call.core.store.range({.prefix = key_prefix(attempt.resource(), ""), .sieve = &sieve});
  if (!range.ok()) return status_of_store_error(range.error());
  std::vector<store::EntryPtr>& stored = range->entries;
  const std::string key = attempt.key();  // a transaction must not have a key twice
  std::erase_if(stored, [&](const store::EntryPtr& entry) {
    return entry->key == key || !own.selects(attempt.resource(), attempt.strategy(), *entry);
  });
  attempt.changes_others = true;  // otherwise concurrent requests would not count each other
  if (stored.size() < kMostStored) return {};
  std::ranges::sort(stored, {}, &store::Entry::create_revision);
  stored.resize(std::min(stored.size() + 1 - kMostStored, kMostDropped));
  for (const store::EntryPtr& entry : stored) {
    attempt.txn.compares.push_back({std::string(entry->key), entry->mod_revision});
    attempt.txn.ops.push_back({store::Op::Type::kDelete, std::string(entry->key), {}});
  }
  return {};
}

}  // namespace coxswain::registry
