#include "services/controller-manager/controllers/statefulset_claims.h"

#include <algorithm>
#include <set>
#include <vector>

#include "libs/client/event_recorder.h"
#include "libs/client/pods.h"
#include "libs/controllers/ownership.h"
#include "libs/controllers/turn.h"

namespace coxswain::controllers {
namespace {

constexpr client::ResourceInfo kClaims = client::resource_of<ClaimView>();

bool names(const api::meta::v1::OwnerReference& reference, const client::ObjectRef& object) {
  return reference.apiVersion == object.api_version && reference.kind == object.kind &&
         reference.name == object.name;
}

// The claim belongs to an earlier object with the name of the owner. The garbage collector deletes it.
bool is_stale(const OwnerReferences& owners, const client::ObjectRef& object) {
  return std::any_of(owners.begin(), owners.end(), [&](const auto& reference) {
    return names(reference, object) && reference.uid != object.uid;
  });
}

bool same_owners(const OwnerReferences& a, const OwnerReferences& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& one, const auto& other) {
    return one.uid == other.uid && one.controller.value_or(false) == other.controller.value_or(false);
  });
}

bool deletes_claims_when_scaled(const StatefulSet& set) {
  const auto& policy = set.spec.persistentVolumeClaimRetentionPolicy;
  return policy && policy->whenScaled == "Delete";
}

// Templates with the same name lead to one claim, so only the first of them counts.
std::vector<const api::core::v1::PersistentVolumeClaim*> distinct_templates(const StatefulSet& set) {
  std::set<std::string_view> seen;
  std::vector<const api::core::v1::PersistentVolumeClaim*> out;
  for (const auto& claim : set.spec.volumeClaimTemplates) {
    if (seen.insert(claim.metadata.name).second) out.push_back(&claim);
  }
  return out;
}

}  // namespace

std::string claim_name(const std::string& claim_template, const StatefulSet& set, std::int64_t ordinal) {
  return claim_template + "-" + pod_name(set, ordinal);
}

json::Array claim_volumes(const StatefulSet& set, std::int64_t ordinal) {
  json::Array out;
  for (const auto* claim : distinct_templates(set)) {
    const std::string& name = claim->metadata.name;
    const json::Value source = json::Value::object({{"claimName", claim_name(name, set, ordinal)}});
    out.push_back(json::Value::object({{"name", name}, {"persistentVolumeClaim", source}}));
  }
  return out;
}

std::optional<OwnerReferences> new_claim_owners(const StatefulSet& set, const PodView& pod, bool leaving,
                                                const OwnerReferences& owners) {
  const client::ObjectRef set_ref = client::ref_to(set);
  const client::ObjectRef pod_ref =
      client::ref_to_pod(pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid);
  if (is_stale(owners, set_ref) || is_stale(owners, pod_ref)) return std::nullopt;
  OwnerReferences out = owners;
  std::erase_if(out, [&](const auto& owner) { return names(owner, set_ref) || names(owner, pod_ref); });
  const auto& policy = set.spec.persistentVolumeClaimRetentionPolicy;
  const bool with_set = policy && policy->whenDeleted == "Delete";
  const bool with_pod = deletes_claims_when_scaled(set) && leaving;
  if (controller_of(out) == nullptr) {  // else another controller manages the claim
    if (with_pod) {
      out.push_back(owner_reference(pod_ref));
    } else if (with_set) {
      out.push_back(owner_reference(set_ref));
    }
  }
  if (same_owners(out, owners)) return std::nullopt;
  return out;
}

StatefulClaims::StatefulClaims(const Tools& tools)
    : tools_(tools), claims_(tools.informers.get<ClaimView>().lister()) {}

api::ApiResult<void> StatefulClaims::create(const StatefulSet& set,
                                            const api::core::v1::PersistentVolumeClaim& from,
                                            const std::string& name) {
  api::core::v1::PersistentVolumeClaim claim;
  claim.metadata.name = name;
  claim.metadata.namespace_ = set.metadata.namespace_;
  claim.metadata.labels = from.metadata.labels;
  claim.metadata.annotations = from.metadata.annotations;
  if (set.spec.selector) {
    for (const auto& [key, value] : set.spec.selector->matchLabels) claim.metadata.labels[key] = value;
  }
  claim.spec = from.spec;
  auto created = tools_.client.create(claim);
  if (!created.ok() && !client::is_already_exists(created.error())) return std::move(created).error();
  return {};
}

api::ApiResult<bool> StatefulClaims::prepare(const StatefulSet& set, std::int64_t ordinal) {
  const bool deleted_with_pod = deletes_claims_when_scaled(set);
  const client::ObjectRef new_pod =
      client::ref_to_pod(set.metadata.namespace_, pod_name(set, ordinal), std::string());
  const Turn turn(tools_.clock);
  for (const auto* claim_template : distinct_templates(set)) {
    const std::string name = claim_name(claim_template->metadata.name, set, ordinal);
    if (const auto claim = claims_.get(set.metadata.namespace_, name)) {
      if (claim->metadata.deleting) return false;
      if (deleted_with_pod && is_stale(claim->metadata.ownerReferences, new_pod)) return false;
      continue;
    }
    if (turn.over()) return false;
    auto created = create(set, *claim_template, name);
    if (!created.ok()) return std::move(created).error();
  }
  return true;
}

api::ApiResult<bool> StatefulClaims::keep(const StatefulSet& set, const StatefulSetPlan& plan) {
  if (set.spec.volumeClaimTemplates.empty()) return true;
  // Reads of missing claims are limited. Every reconciliation repeats them, so they could use up its time
  // budget each time without any progress.
  constexpr int kMostMisses = 16;
  int misses = 0;
  const auto templates = distinct_templates(set);
  const Turn turn(tools_.clock);
  for (const auto* pods : {&plan.members, &plan.leaving}) {
    const bool leaving = pods == &plan.leaving;
    for (const auto& pod : *pods) {
      const std::int64_t ordinal = ordinal_of(set.metadata.name, pod->metadata.name);
      if (!leaving && pod->phase == "Pending") {  // its claims may have been deleted
        if (const auto prepared = prepare(set, ordinal); !prepared.ok()) return prepared.error();
      }
      // The cache may not show a new claim yet, and its owner cannot be set once the pod is gone. So in this
      // case, a missing claim is read from the server.
      const bool last_chance = leaving && !pod->metadata.deleting && deletes_claims_when_scaled(set);
      for (const auto* claim_template : templates) {
        const std::string name = claim_name(claim_template->metadata.name, set, ordinal);
        std::shared_ptr<const ClaimView> claim = claims_.get(set.metadata.namespace_, name);
        if (!claim && last_chance && misses < kMostMisses) {
          auto live = tools_.client.get<ClaimView>(set.metadata.namespace_, name);
          if (!live.ok() && !client::is_not_found(live.error())) return std::move(live).error();
          if (live.ok()) claim = std::make_shared<const ClaimView>(*std::move(live));
          misses += claim ? 0 : 1;
        }
        if (!claim) continue;
        const auto changed = set_owners(set, *pod, leaving, *claim);
        if (!changed.ok()) return changed.error();
        if (*changed && turn.over()) return false;
      }
    }
  }
  return true;
}

api::ApiResult<bool> StatefulClaims::set_owners(const StatefulSet& set, const PodView& pod, bool leaving,
                                                const ClaimView& claim) {
  const MetaView& meta = claim.metadata;
  const auto owners = new_claim_owners(set, pod, leaving, meta.ownerReferences);
  if (!owners) return false;
  json::Value list = json::Value::array();
  for (const auto& owner : *owners) list.push_back(to_json(owner));
  const json::Value patch =
      json::Value::object({{"metadata", json::Value::object({{"uid", meta.uid},
                                                             {"resourceVersion", meta.resourceVersion},
                                                             {"ownerReferences", std::move(list)}})}});
  auto done = tools_.client.patch_json(kClaims, meta.namespace_, meta.name, client::PatchType::kMerge, patch);
  if (!done.ok() && !client::is_not_found(done.error())) return std::move(done).error();
  return true;
}

}  // namespace coxswain::controllers
