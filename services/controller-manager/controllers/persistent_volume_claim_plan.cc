#include "services/controller-manager/controllers/persistent_volume_claim_plan.h"

#include <algorithm>

#include "libs/api/meta/quantity.h"
#include "libs/api/rules/local_volume.h"

namespace coxswain::controllers {
namespace {

using Kind = ClaimStep::Kind;

// This check also applies to a volume that the claim names. Quotas count the claim for its own StorageClass
// and size.
bool satisfies(const VolumeView& volume, const ClaimView& claim) {
  return !volume.metadata.deleting && volume.traits.satisfy(claim.traits);
}

bool fits(const ClaimView& claim, const VolumeView& volume) {
  // Only affinity by host name is checked here. Other kinds of affinity need the labels of the node. The
  // scheduler reserves such volumes itself.
  const bool is_near = !volume.has_affinity || claim.selected_node.empty() ||
                       std::ranges::contains(volume.nodes, claim.selected_node);
  return volume.claim.empty() && is_near && claim.selector.matches(volume.metadata.labels) &&
         satisfies(volume, claim);
}

}  // namespace

ClaimStep next_step(const ClaimView& claim, const StorageClassView* storage_class,
                    const std::vector<std::shared_ptr<const VolumeView>>& volumes) {
  const std::string key = claim.metadata.namespace_ + "/" + claim.metadata.name;
  const bool is_bound = claim.phase == "Bound";
  if (!claim.volume.empty()) {
    const auto named = std::find_if(volumes.begin(), volumes.end(), [&](const auto& volume) {
      return volume->metadata.name == claim.volume;
    });
    if (named == volumes.end()) return {is_bound ? Kind::kVolumeIsLost : Kind::kNothing};
    if ((*named)->claim_uid == claim.metadata.uid) return {is_bound ? Kind::kNothing : Kind::kFinish, *named};
    const bool is_free = (*named)->claim.empty() ? satisfies(**named, claim)
                                                 : (*named)->claim == key && (*named)->claim_uid.empty();
    return {is_free ? Kind::kReserve : Kind::kNothing, *named};
  }
  std::shared_ptr<const VolumeView> best;
  for (const auto& volume : volumes) {
    if (volume->claim == key) {
      if (volume->claim_uid == claim.metadata.uid) return {Kind::kTake, volume};
      if (volume->claim_uid.empty()) return {Kind::kReserve, volume};
    }
    // Choose the smallest volume, so that large volumes are left for large claims.
    if (fits(claim, *volume) && (best == nullptr || volume->traits.size < best->traits.size)) best = volume;
  }
  if (storage_class != nullptr && storage_class->waits && claim.selected_node.empty()) return {};
  if (best != nullptr) return {Kind::kReserve, best};
  if (storage_class == nullptr && !claim.traits.storage_class.empty()) return {Kind::kClassIsMissing};
  if (storage_class == nullptr || storage_class->provisioner == api::kNoProvisioner) return {};
  if (storage_class->provisioner != api::kLocalProvisioner)
    return {claim.provisioner == storage_class->provisioner ? Kind::kNothing : Kind::kAskProvisioner};
  if (claim.traits.mode == "Block" || claim.has_source) return {Kind::kCannotMake};
  return {claim.selected_node.empty() ? Kind::kNothing : Kind::kMakeVolume};
}

}  // namespace coxswain::controllers
