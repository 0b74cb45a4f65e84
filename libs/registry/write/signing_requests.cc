#include "libs/registry/write/signing_requests.h"

#include <algorithm>

#include "libs/registry/authorization/node_access.h"
#include "libs/registry/documents/selection.h"
#include "libs/registry/request/respond.h"

namespace coxswain::registry {

api::ApiResult<void> limit_signing_requests(Attempt& attempt) {
  const Operation& operation = attempt.operation;
  if (!operation.writes("certificates.k8s.io", "certificatesigningrequests") ||
      operation.action != Action::kCreate || !is_node_or_joining(*operation.user))
    return {};
  const Selection own = Selection::of_field("spec.username", operation.user->name);
  const store::Sieve sieve = own.sieve(attempt.resource(), attempt.strategy());
  const Result<store::RangeResult> range =
      attempt.call.core.store.range({.prefix = key_prefix(attempt.resource(), ""), .sieve = &sieve});
  if (!range.ok()) return status_of_store_error(range.error());
  // Concurrent requests may exceed the limit together. A lock would let one node delay all others.
  const int most = node_of(*operation.user) ? 500 : 1'000;  // many machines may join with one token
  const auto is_own = [&](const store::EntryPtr& entry) {
    return own.selects(attempt.resource(), attempt.strategy(), *entry);
  };
  if (std::ranges::count_if(range->entries, is_own) < most) return {};
  return api::forbidden(
      {"certificates.k8s.io", "certificatesigningrequests"}, operation.name,
      "this user already has " + std::to_string(most) +
          " requests. Delete some, or wait: they expire an hour after their decision, or after a day");
}

}  // namespace coxswain::registry
