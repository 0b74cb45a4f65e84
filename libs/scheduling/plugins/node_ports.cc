#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

Prepared pre_filter(const PodInfo& pod, const Cluster&) { return {.skip = pod.host_ports.empty()}; }

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  if (attempt.pod.host_ports.conflict_with(node.host_ports))
    reasons.push_back("node(s) didn't have free ports for the requested pod ports");
}

// The removal of another pod helps if that pod used a host port that this pod wants.
bool change_helps(const PodInfo& pod, const ClusterChange& change) {
  return change.pod_before == nullptr || pod.host_ports.conflict_with(change.pod_before->host_ports);
}

}  // namespace

Plugin node_ports() {
  return {.name = "NodePorts",
          .order = 70,
          .retry_on = kNodeAdded | kPodRemoved,
          .change_helps = change_helps,
          .pre_filter = pre_filter,
          .filter = filter,
          .preemption_may_help = [](const Attempt&, const NodeInfo&) { return true; }};
}

}  // namespace coxswain::scheduler
