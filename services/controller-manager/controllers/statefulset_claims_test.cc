#include "services/controller-manager/controllers/statefulset_claims.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {
namespace {

using Reference = api::meta::v1::OwnerReference;

TEST_CASE("the retention policy decides the owners of a claim") {
  const Reference set_ref{"apps/v1", "StatefulSet", "web", "s", true, true};
  const Reference pod_ref{"v1", "Pod", "web-0", "p", true, true};
  const Reference old_pod{"v1", "Pod", "web-0", "earlier", true, true};
  const Reference foreign{"x/v1", "Operator", "o", "o", true, true};
  const Reference other{"v1", "ConfigMap", "c", "c", std::nullopt, std::nullopt};
  struct Row {
    const char* what;
    const char* deleted;
    const char* scaled;
    bool leaving;
    OwnerReferences before;
    const char* after;  // the expected owner uids, or "same" if nothing is written
  };
  for (const Row& row : {
           Row{"kept", "Retain", "Retain", false, {}, "same"},
           Row{"kept from now on", "Retain", "Retain", false, {other, set_ref}, "c"},
           Row{"deleted with the set", "Delete", "Retain", false, {other}, "cs"},
           Row{"deleted with the set, already so", "Delete", "Retain", false, {set_ref}, "same"},
           Row{"deleted with the set, and the pod leaves", "Delete", "Retain", true, {set_ref}, "same"},
           Row{"deleted with the pod, which stays", "Retain", "Delete", false, {}, "same"},
           Row{"deleted with the pod, which leaves", "Retain", "Delete", true, {}, "p"},
           Row{"deleted with both, and the pod leaves", "Delete", "Delete", true, {set_ref}, "p"},
           Row{"deleted with both, and the pod stays after all", "Delete", "Delete", false, {pod_ref}, "s"},
           Row{"of an earlier pod", "Retain", "Delete", true, {old_pod}, "same"},
           Row{"managed by others", "Delete", "Delete", true, {foreign}, "same"},
           Row{"managed by others, too", "Delete", "Delete", true, {foreign, set_ref}, "o"},
       }) {
    INFO(row.what);
    StatefulSet set;
    set.metadata.name = "web";
    set.metadata.uid = "s";
    auto& policy = set.spec.persistentVolumeClaimRetentionPolicy.emplace();
    policy.whenDeleted = row.deleted;
    policy.whenScaled = row.scaled;
    PodView pod;
    pod.metadata.name = "web-0";
    pod.metadata.uid = "p";
    const auto owners = new_claim_owners(set, pod, row.leaving, row.before);
    std::string after = owners ? "" : "same";
    if (owners) {
      for (const auto& owner : *owners) after += owner.uid;
    }
    CHECK(after == row.after);
  }
}

}  // namespace
}  // namespace coxswain::controllers
