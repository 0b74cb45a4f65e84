#include "libs/registry/write/claims.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/common/json/members.h"
#include "libs/registry/documents/stored_managers.h"
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/system/cluster_ip_share.h"
#include "libs/registry/system/service_addresses.h"
#include "libs/registry/system/service_cidrs.h"
#include "libs/registry/transaction/premises.h"
#include "libs/registry/transaction/requests.h"
#include "libs/registry/validation/field_errors.h"
#include "libs/registry/write/companion.h"

namespace coxswain::registry {

namespace {

// The server's own Service must be written even if the store is full, or a user has created its IPAddress. So
// it gets its IPAddress later (system/address_repair.h).
json::Value record_of(const Attempt& attempt, const std::string& claim) {
  if (attempt.strategy().record_of_claim == nullptr || attempt.call.from_inside) return nullptr;
  return attempt.strategy().record_of_claim(claim, attempt.operation.ns, attempt.operation.name);
}

// An existing IPAddress that names this Service does not block the Service, because a backup tool may restore
// the IPAddress first. But one that is being deleted does, because the new Service would soon lose it.
bool is_reserved_for_another(const Attempt& attempt, const std::string& claim) {
  const json::Value record = record_of(attempt, claim);
  if (record.is_null()) return false;
  const Result<store::EntryPtr> entry = attempt.call.store().get(companion_key(record));
  if (!entry.ok()) return false;
  const api::ApiResult<ParsedObjects::Pointer> stored = attempt.call.parsed_objects().get(**entry);
  return !stored.ok() || (*stored)->find("spec") == nullptr ||
         *(*stored)->find("spec") != *record.find("spec") ||
         (*stored)->find_path({"metadata", "deletionTimestamp"}) != nullptr;
}

// A record with finalizers is only marked for deletion. It reserves its claim until they are removed.
api::ApiResult<void> delete_record(Attempt& attempt, const std::string& key) {
  store::Txn& txn = attempt.txn;
  const Result<store::EntryPtr> entry = attempt.call.store().get(key);
  // If a user adds a finalizer in the meantime, this compare fails, and the write runs again.
  txn.compares.push_back({key, entry.ok() ? (*entry)->mod_revision : 0});
  if (!entry.ok()) return {};
  const std::string_view managers = managed_fields_text((*entry)->value);
  COX_ASSIGN_OR_RETURN(json::Value record, decode_without((*entry)->value, managers));
  if (json::list_at_path(record, {"metadata", "finalizers"}).empty()) {
    txn.ops.push_back({store::Op::Type::kDelete, key, {}});
    return {};
  }
  json::Value& metadata = record["metadata"];
  if (metadata.find("deletionTimestamp") != nullptr) return {};
  metadata.set("deletionTimestamp", format_rfc3339(attempt.call.now_unix_ms));
  metadata.set("deletionGracePeriodSeconds", 0);
  Encoded encoded = encode(record);
  if (!managers.empty()) insert_managed_fields(managers, encoded.splice_at, encoded.bytes);
  txn.ops.push_back({store::Op::Type::kPut, key, std::move(encoded.bytes), encoded.splice_at});
  if (attempt.removes) txn.deletes = true;  // a full store must not refuse the removal because of this mark
  return {};
}

bool has_cluster_ip(const json::Value* service) {
  std::vector<std::string> claims;
  if (service != nullptr) service_claims(*service, claims);
  return std::ranges::any_of(claims,
                             [](const std::string& claim) { return claim.starts_with(kClusterIpClaim); });
}

// Concurrent writes can exceed the share a little, which leaves enough addresses free.
void check_cluster_ip_share(const Attempt& attempt, const Context& context, Causes& causes) {
  const Operation& operation = attempt.operation;
  if (attempt.call.from_inside || !has_cluster_ip(&operation.object) || has_cluster_ip(operation.old)) return;
  const std::string services = key_prefix(attempt.resource(), operation.ns);
  const auto may_take = [ranges = cluster_ip_ranges(context), services](const store::Store& store,
                                                                        std::int64_t wanted) {
    const auto count_used = [&store](const std::string& start) {
      return store.count(claim_key(std::string(kClusterIpClaim) + start));
    };
    return may_take_cluster_ips(ranges, count_used, store.count(services), wanted);
  };
  // Near the end of its share, a transaction runs again if the namespace has got other Services meanwhile.
  if (Premises* premises = attempt.call.premises()) {
    premises->add_number("cluster IPs " + operation.ns, [may_take, services](const store::Store& store) {
      return may_take(store, kMostRequestsOfTransaction) ? -1 : store.count(services);
    });
  }
  if (may_take(attempt.call.store(), 1)) return;
  FieldErrors(causes).forbidden(
      "spec.clusterIPs",
      "this namespace has more Services than the cluster has free addresses, and the rest are kept for other "
      "namespaces; delete Services, or create a ServiceCIDR to add addresses");
}

}  // namespace

api::ApiResult<void> allocate(Attempt& attempt) {
  const Strategy& strategy = attempt.strategy();
  if (strategy.allocate == nullptr) return {};
  const Operation& operation = attempt.operation;
  const auto owner = [&attempt](const std::string& claim) {
    const auto found = attempt.call.store().get(claim_key(claim));
    return found.ok() ? std::string((*found)->value) : std::string();
  };
  NodePortShare share(*attempt.call.context().settings, operation.ns, operation.name, owner);
  const std::string guard = claim_key(NodePortShare::guard_claim(operation.ns));
  const Result<store::EntryPtr> guard_before = attempt.call.store().get(guard);
  const ClaimTaken taken = [&](const std::string& claim) {
    return !owner(claim).empty() || is_reserved_for_another(attempt, claim) || share.denies(claim);
  };
  Causes causes;
  if (Premises* premises = attempt.call.premises()) premises->add_list(kServiceCidrPrefix, kMostServiceCidrs);
  COX_ASSIGN_OR_RETURN(const ServiceCidrs cidrs, read_service_cidrs(attempt.call.core));
  Context context = attempt.call.context();
  context.service_cidrs = cidrs.ready;
  strategy.allocate(context, operation.old, attempt.operation.object, taken, causes);
  if (causes.empty()) check_cluster_ip_share(attempt, context, causes);
  if (!causes.empty()) return invalid_object(attempt, std::move(causes));
  if (share.has_taken_reserved()) {
    attempt.txn.compares.push_back({guard, guard_before.ok() ? (*guard_before)->mod_revision : 0});
    attempt.txn.ops.push_back({store::Op::Type::kPut, guard, operation.ns});
  }
  return {};
}

api::ApiResult<void> take_claims(Attempt& attempt) {
  const Strategy& strategy = attempt.strategy();
  if (strategy.claims == nullptr) return {};
  if (attempt.rules != Rules::kObject && !attempt.removes) return {};  // the claims do not change
  const Operation& operation = attempt.operation;
  std::vector<std::string> before;
  std::vector<std::string> after;
  if (operation.old != nullptr) strategy.claims(*operation.old, before);
  if (!attempt.removes) strategy.claims(operation.object, after);
  const TextViewSet had(before.begin(), before.end());
  const TextViewSet has(after.begin(), after.end());
  store::Txn& txn = attempt.txn;
  for (const std::string& claim : after) {
    if (had.count(claim) != 0) continue;
    txn.compares.push_back({claim_key(claim), 0});
    txn.ops.push_back({store::Op::Type::kPut, claim_key(claim), operation.ns + "/" + operation.name});
    json::Value record = record_of(attempt, claim);
    if (record.is_null()) continue;
    const std::string key = companion_key(record);
    add_companion(attempt, std::move(record));
    // A user may have created the record since allocate(). This compare then fails, and the write runs again.
    if (is_reserved_for_another(attempt, claim)) txn.compares.push_back({key, 0});
  }
  for (const std::string& claim : before) {
    if (has.count(claim) != 0) continue;
    txn.ops.push_back({store::Op::Type::kDelete, claim_key(claim), {}});
    if (const json::Value record = record_of(attempt, claim); !record.is_null())
      COX_RETURN_IF_ERROR(delete_record(attempt, companion_key(record)));
  }
  return {};
}

}  // namespace coxswain::registry
