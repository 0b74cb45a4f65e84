#include <algorithm>
#include <set>

#include "libs/api/rules/node_affinity.h"
#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

bool matches(const PodInfo& pod, const NodeInfo& node) {
  return api::node_matches(pod.node_selector, pod.node_affinity, node.name, node.labels);
}

// The nodes that the terms name, so that the pods of a DaemonSet are not checked against all nodes. Empty
// when a term names none.
std::set<std::string> named_nodes(const api::core::v1::NodeSelector& required) {
  std::set<std::string> names;
  for (const auto& term : required.nodeSelectorTerms) {
    const auto name = std::find_if(term.matchFields.begin(), term.matchFields.end(), [](const auto& field) {
      return field.key == "metadata.name" && field.operator_ == "In";
    });
    if (name == term.matchFields.end()) return {};
    names.insert(name->values.begin(), name->values.end());
  }
  return names;
}

Prepared pre_filter(const PodInfo& pod, const Cluster&) {
  if (api::is_too_large(pod.node_affinity))
    return {.fits_nowhere =
                "the pod's nodeAffinity has too many terms or values: give the nodes a common label, and "
                "select that"};
  if (pod.node_affinity && pod.node_affinity->requiredDuringSchedulingIgnoredDuringExecution)
    return {.only_nodes = named_nodes(*pod.node_affinity->requiredDuringSchedulingIgnoredDuringExecution)};
  return {.skip = pod.node_selector.empty()};
}

void filter(const Attempt& attempt, const NodeInfo& node, std::vector<std::string>& reasons) {
  if (!matches(attempt.pod, node)) reasons.push_back("node(s) didn't match Pod's node affinity/selector");
}

Prepared pre_score(const PodInfo& pod, const Cluster&, Nodes) {
  return {.skip = !pod.node_affinity ||
                  pod.node_affinity->preferredDuringSchedulingIgnoredDuringExecution.empty()};
}

std::int64_t score(const Attempt& attempt, const NodeInfo& node) {
  std::int64_t sum = 0;
  for (const auto& preferred : attempt.pod.node_affinity->preferredDuringSchedulingIgnoredDuringExecution) {
    if (api::term_matches(preferred.preference, node.name, node.labels)) sum += preferred.weight;
  }
  return sum;
}

}  // namespace

// There is no update_helps: the API refuses changes to the selector or affinity of a pod that the scheduler
// has tried.
Plugin node_affinity() {
  return {.name = "NodeAffinity",
          .order = 60,
          .selects_nodes_of_daemons = true,
          .retry_on = kNodeAdded | kNodeLabels,
          .change_helps =
              [](const PodInfo& pod, const ClusterChange& change) {
                return !api::is_too_large(pod.node_affinity) && matches(pod, *change.node);
              },
          .pre_filter = pre_filter,
          .filter = filter,
          .pre_score = pre_score,
          .score = score,
          .normalize = normalize_by_maximum,
          .weight = 2};
}

}  // namespace coxswain::scheduler
