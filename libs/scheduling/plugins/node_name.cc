#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {

Plugin node_name() {
  return {.name = "NodeName",
          .order = 40,
          .selects_nodes_of_daemons = true,
          .retry_on = kNodeAdded,
          .pre_filter = [](const PodInfo& pod,
                           const Cluster&) { return Prepared{.skip = pod.node_name.empty()}; },
          .filter =
              [](const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
                if (!attempt.pod.node_name.empty() && attempt.pod.node_name != node.name)
                  reasons.push_back("node(s) didn't match the requested node name");
              }};
}

}  // namespace coxswain::scheduler
