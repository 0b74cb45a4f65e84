// Only one pod in the whole cluster may use a PersistentVolumeClaim with the access mode ReadWriteOncePod.
#include <algorithm>

#include "libs/scheduling/plugin.h"
#include "libs/scheduling/plugins/volume_claim.h"

namespace coxswain::scheduler {
namespace {

struct UsedClaims {
  std::set<std::string> names;
};

void read_pod(const api::core::v1::Pod& pod, PodInfo& info) {
  UsedClaims claims;
  for (const auto& volume : pod.spec.volumes) {
    if (volume.persistentVolumeClaim) claims.names.insert(volume.persistentVolumeClaim->claimName);
  }
  if (!claims.names.empty()) info.details.add(std::move(claims));
}

bool reads_details(const PodInfo& pod, const PodInfo& other) {
  return other.ns == pod.ns && pod.details.find<UsedClaims>() != nullptr &&
         other.details.find<UsedClaims>() != nullptr;
}

struct Rivals {
  std::set<std::string> exclusive;  // claims of the pod that is being scheduled
  std::int64_t count = 0;           // the number of placed pods that use any of these claims

  bool include(const PodInfo& other) const {
    const auto* claims = other.details.find<UsedClaims>();
    return claims != nullptr &&
           std::any_of(claims->names.begin(), claims->names.end(),
                       [&](const std::string& name) { return exclusive.contains(name); });
  }
};

Prepared pre_filter(const PodInfo& pod, const Cluster& cluster) {
  const auto* claims = pod.details.find<UsedClaims>();
  if (claims == nullptr) return {.skip = true};
  Rivals rivals;
  for (const std::string& name : claims->names) {
    const auto* claim = cluster.object<VolumeClaim>(pod.ns + "/" + name);
    if (claim != nullptr && claim->is_exclusive) rivals.exclusive.insert(name);
  }
  if (rivals.exclusive.empty()) return {.skip = true};
  for (const auto& [other, node] : cluster.pods_in(pod.ns)) rivals.count += rivals.include(*other);
  return {.state = std::move(rivals)};
}

void filter(const Attempt& attempt, const NodeInfo&, std::vector<std::string>& reasons) {
  if (attempt.state.has_value() && attempt.state_as<Rivals>().count > 0)
    reasons.push_back(
        "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use "
        "by "
        "another pod");
}

void pod_moved(Attempt& attempt, const PodInfo& other, const NodeInfo&, int sign) {
  if (!attempt.state.has_value()) return;
  Rivals& rivals = attempt.state_as<Rivals>();
  if (other.ns == attempt.pod.ns && rivals.include(other)) rivals.count += sign;
}

bool change_helps(const PodInfo& pod, const ClusterChange& change) {
  return change.pod_before == nullptr || change.pod_before->ns == pod.ns;
}

}  // namespace

Plugin volume_restrictions() {
  return {.name = "VolumeRestrictions",
          .order = 90,
          .kinds = {kind_of<VolumeClaim>()},
          .read_pod = read_pod,
          .fields_of_other_pods = {"spec.volumes.persistentVolumeClaim"},
          .reads_details = reads_details,
          .retry_on = kPodRemoved | kObject,
          .change_helps = change_helps,
          .pre_filter = pre_filter,
          .filter = filter,
          .pod_moved = pod_moved,
          .preemption_may_help = [](const Attempt&, const NodeInfo&) { return true; }};
}

}  // namespace coxswain::scheduler
