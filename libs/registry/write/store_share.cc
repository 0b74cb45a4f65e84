#include "libs/registry/write/store_share.h"

#include <algorithm>
#include <string>
#include <vector>

#include "libs/registry/transaction/premises.h"
#include "libs/registry/transaction/staged_store.h"
#include "libs/store/health.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kSmallGrowthBytes = 4096;
// Surcharges are counted once a 64th of the store is used. Until then, even the densest objects are within
// their share.
constexpr std::uint64_t kUncountedPart = 64;

// The control plane must be able to create its Leases, and an administrator must be able to repair anything.
bool has_no_share(const Attempt& attempt) {
  const std::string& ns = attempt.operation.ns;
  return !attempt.resource().namespaced || ns == "kube-system" || ns == "kube-node-lease" ||
         std::ranges::contains(attempt.call.user.groups, "system:masters");
}

std::uint64_t bytes_of_namespace(const Call& call, const std::string& ns) {
  std::vector<std::string> prefixes;
  for (const CatalogueEntry& kind : call.catalogue->entries()) {
    if (kind.resource->namespaced) prefixes.push_back(key_prefix(*kind.resource, ns));
  }
  // Several versions or groups of a kind share their keys.
  std::ranges::sort(prefixes);
  prefixes.erase(std::ranges::unique(prefixes).begin(), prefixes.end());
  return store::data_bytes_of(call.core.store, prefixes);
}

std::string in_kibibytes(std::uint64_t bytes) { return std::to_string(bytes >> 10) + " KiB"; }

api::Status refusal(const Attempt& attempt, std::uint64_t used, std::uint64_t surcharge, std::uint64_t free) {
  const std::string why_so_much =
      surcharge * 10 < used ? "" : " (" + in_kibibytes(surcharge) + " of that for having many short values)";
  return api::forbidden(attempt.call.group_resource(), attempt.operation.name,
                        "the objects of the namespace " + attempt.operation.ns + " take " +
                            in_kibibytes(used) + " of the store" + why_so_much + ", and the remaining " +
                            in_kibibytes(free) +
                            " are kept for other namespaces: delete objects, or ask an administrator to "
                            "raise --store-memory-quota-bytes of the api-server");
}

}  // namespace

api::ApiResult<void> check_store_share(const Attempt& attempt) {
  // An update that removes a finalizer also counts as a deletion for the store, but it can add anything.
  if (attempt.removes || attempt.operation.action == Action::kDelete || has_no_share(attempt)) return {};
  const std::string& text = attempt.txn.ops.front().value;
  const std::uint64_t stored_before = size_without_revision(attempt.current);
  const std::uint64_t before =
      attempt.current == nullptr ? 0 : std::max(stored_before, bytes_for_values(attempt.current->value));
  const std::uint64_t bytes = std::max<std::uint64_t>(text.size(), bytes_for_values(text));
  if (bytes <= before) return {};
  if (Premises* premises = attempt.call.premises()) premises->add_room();
  const store::StoreHealth health = store::health_of(attempt.call.core.store);
  // A full store decides by itself. An external etcd reports no limit.
  if (health.data_bytes >= health.max_data_bytes) return {};
  const Surcharges::Sums surcharges = health.data_bytes < health.max_data_bytes / kUncountedPart
                                          ? Surcharges::Sums()
                                          : attempt.call.core.surcharges.sums(attempt.operation.ns);
  // The earlier requests of a transaction count for this namespace, whatever their own one is.
  const std::uint64_t staged = attempt.call.staged == nullptr ? 0 : attempt.call.staged->growth_bytes();
  const std::uint64_t stored = std::min(health.data_bytes + staged, health.max_data_bytes);
  const std::uint64_t growth = bytes - before;
  const std::uint64_t free = free_after_surcharges(health.max_data_bytes - stored, surcharges.of_all);
  const std::uint64_t share = share_of_namespace(free, before != 0 && growth <= kSmallGrowthBytes);
  if (stored + surcharges.of_all + growth <= share) return {};
  const std::uint64_t used =
      bytes_of_namespace(attempt.call, attempt.operation.ns) + surcharges.of_namespace + staged;
  if (used + growth <= share) return {};
  return refusal(attempt, used, surcharges.of_namespace, free);
}

}  // namespace coxswain::registry
