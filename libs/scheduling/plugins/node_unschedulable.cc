#include "libs/api/rules/taints.h"
#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

bool accepts(const NodeInfo& node, const PodInfo& pod) {
  if (!node.unschedulable) return true;
  const api::core::v1::Taint taint{
      .key = "node.kubernetes.io/unschedulable", .value = "", .effect = "NoSchedule", .timeAdded = {}};
  return pod.tolerations.tolerate(taint);
}

}  // namespace

Plugin node_unschedulable() {
  return {
      .name = "NodeUnschedulable",
      .order = 30,
      .retry_on = kNodeAdded | kNodeTaints,
      .change_helps = [](const PodInfo& pod,
                         const ClusterChange& change) { return accepts(*change.node, pod); },
      // Tolerations can only be added, so comparing their number is enough.
      .update_helps = [](const PodInfo& before,
                         const PodInfo& now) { return before.tolerations.size() != now.tolerations.size(); },
      .filter =
          [](const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
            if (!accepts(node, attempt.pod)) reasons.push_back("node(s) were unschedulable");
          }};
}

}  // namespace coxswain::scheduler
