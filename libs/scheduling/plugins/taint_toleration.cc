#include <algorithm>

#include "libs/api/rules/taints.h"
#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {

using api::core::v1::Taint;

namespace {

const Taint* untolerated(const PodInfo& pod, const NodeInfo& node) {
  return api::untolerated_taint(node.taints, pod.tolerations);
}

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  // The message does not name the taint, because the owner of the pod may have no permission to read Nodes.
  if (untolerated(attempt.pod, node) != nullptr) reasons.push_back("node(s) had untolerated taint(s)");
}

std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  return std::count_if(node.taints.begin(), node.taints.end(), [&](const Taint& taint) {
    return taint.effect == "PreferNoSchedule" && !attempt.pod.tolerations.tolerate(taint);
  });
}

}  // namespace

Plugin taint_toleration() {
  return {
      .name = "TaintToleration",
      .order = 50,
      .selects_nodes_of_daemons = true,
      .retry_on = kNodeAdded | kNodeTaints,
      .change_helps = [](const PodInfo& pod,
                         const ClusterChange& change) { return untolerated(pod, *change.node) == nullptr; },
      // Tolerations can only be added, so comparing their number is enough.
      .update_helps = [](const PodInfo& before,
                         const PodInfo& now) { return before.tolerations.size() != now.tolerations.size(); },
      .filter = filter,
      .score = score,
      .normalize = normalize_reversed,
      .weight = 3};
}

}  // namespace coxswain::scheduler
