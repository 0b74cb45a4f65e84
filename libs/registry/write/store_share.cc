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
// Small surcharges are counted once a 64th of the store is used. Until then, even the densest objects are
// within their share.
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

std::uint64_t increase(std::uint64_t before, std::uint64_t now) { return now - std::min(now, before); }

api::ApiResult<void> check_growth(const Attempt& attempt, const store::StoreHealth& health,
                                  std::uint64_t growth) {
  const Surcharges::Sums surcharges = attempt.call.core.surcharges.sums(attempt.operation.ns);
  // The earlier requests of a transaction count for this namespace, whatever their own one is.
  const std::uint64_t staged = attempt.call.staged == nullptr ? 0 : attempt.call.staged->growth_bytes();
  const std::uint64_t stored = std::min(health.data_bytes + staged, health.max_data_bytes);
  const std::uint64_t free = free_after_surcharges(health.max_data_bytes - stored, surcharges.of_all);
  const std::uint64_t share =
      share_of_namespace(free, attempt.current != nullptr && growth <= kSmallGrowthBytes);
  if (stored + surcharges.of_all + growth <= share) return {};
  const std::uint64_t used =
      bytes_of_namespace(attempt.call, attempt.operation.ns) + surcharges.of_namespace + staged;
  if (used + growth <= share) return {};
  return refusal(attempt, used, surcharges.of_namespace, free);
}

}  // namespace

api::ApiResult<void> check_store_share(const Attempt& attempt) {
  // An update that removes a finalizer also counts as a deletion for the store, but it can add anything.
  if (attempt.removes || attempt.operation.action == Action::kDelete || has_no_share(attempt)) return {};
  const store::Op& own = attempt.txn.ops.front();
  const std::uint64_t size = own.value.size(), old_size = size_without_revision(attempt.current);
  const std::uint64_t surcharge = surcharge_of(own.value);
  // An object with a surcharge counts the same with and without the digits of its revision.
  const std::uint64_t old_surcharge = attempt.current == nullptr ? 0 : surcharge_of(attempt.current->value);
  const std::uint64_t old_counted =
      old_surcharge == 0 ? old_size : attempt.current->value.size() + old_surcharge;
  // Stored bytes cannot replace a surcharge unchecked, because that of an encrypted object was never counted.
  const std::uint64_t growth = std::max(increase(old_size, size), increase(old_counted, size + surcharge));
  if (growth == 0) return {};
  if (Premises* premises = attempt.call.premises()) premises->add_room();
  const store::StoreHealth health = store::health_of(attempt.call.core.store);
  // A full store decides by itself. An external etcd reports no limit.
  if (health.data_bytes >= health.max_data_bytes) return {};
  Surcharges& surcharges = attempt.call.core.surcharges;
  if (health.data_bytes >= health.max_data_bytes / kUncountedPart) surcharges.start();
  COX_RETURN_IF_ERROR(check_growth(attempt, health, growth));
  surcharges.expect(own.key, increase(old_surcharge, surcharge));
  return {};
}

}  // namespace coxswain::registry
