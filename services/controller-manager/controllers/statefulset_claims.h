// The PersistentVolumeClaims of the pods of a StatefulSet. Each pod has one for each volumeClaimTemplate, and
// keeps it when it is replaced.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/types/apps_v1.h"
#include "libs/controllers/loop.h"
#include "libs/controllers/meta_view.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/controllers/statefulset_plan.h"
#include "services/controller-manager/controllers/volume_views.h"

namespace coxswain::controllers {

using api::apps::v1::StatefulSet;
using OwnerReferences = std::vector<api::meta::v1::OwnerReference>;

std::string claim_name(const std::string& claim_template, const StatefulSet& set, std::int64_t ordinal);
json::Array claim_volumes(const StatefulSet& set, std::int64_t ordinal);  // the volumes of one pod
// The owners that a claim should have, so that the garbage collector deletes it as
// spec.persistentVolumeClaimRetentionPolicy says. `leaving`: a scale-down removes the pod. nullopt: the
// owners are already correct, or another controller manages the claim.
std::optional<OwnerReferences> new_claim_owners(const StatefulSet& set, const PodView& pod, bool leaving,
                                                const OwnerReferences& owners);

class StatefulClaims {
 public:
  explicit StatefulClaims(const Tools& tools);

  // Creates the claims that a pod needs. Returns false if some are not there yet, so that the pod has to
  // wait.
  api::ApiResult<bool> prepare(const StatefulSet& set, std::int64_t ordinal);
  // Gives the claims of the pods their owners (see new_claim_owners()). Returns false if there is more to do
  // in the next reconciliation.
  api::ApiResult<bool> keep(const StatefulSet& set, const StatefulSetPlan& plan);

 private:
  api::ApiResult<void> create(const StatefulSet& set, const api::core::v1::PersistentVolumeClaim& from,
                              const std::string& name);
  // Returns true if the claim was changed.
  api::ApiResult<bool> set_owners(const StatefulSet& set, const PodView& pod, bool leaving,
                                  const ClaimView& claim);

  const Tools tools_;
  const client::Lister<ClaimView>& claims_;
};

}  // namespace coxswain::controllers
