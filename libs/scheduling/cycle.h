// One scheduling decision. Pure: the start index and the random choice among equals are passed in.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "libs/scheduling/cluster.h"
#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {

struct Decision {
  std::string node;                    // "" when the pod fits nowhere
  Details reserved;                    // the plugins' reservations on that node
  std::string fits_nowhere;            // why the pod was refused before any node was checked, or ""
  std::map<std::string, int> reasons;  // the number of refused nodes for each reason
  std::vector<const Plugin*> refused_by;
  std::string post_filter;          // the message of the post_filter plugins
  std::string nominated_node;       // where the pod will fit when the victims are gone; or ""
  std::vector<PodPointer> victims;  // the pods to preempt
  bool is_incomplete = false;       // see PostFilterResult
  std::size_t nodes_seen = 0;
  std::size_t nodes_total = 0;

  // Returns the same message as Kubernetes' scheduler: "0/3 nodes are available: 1 Insufficient memory, 2
  // node(s) were unschedulable. preemption: 0/3 nodes are available: 1 No preemption victims found for
  // incoming pod, 2 Preemption is not helpful for scheduling."
  std::string message() const;
};

inline constexpr std::size_t kMostReasons = 20;  // a message lists this many reasons, and counts the rest
// "0/3 nodes are available: 1 Insufficient memory, 2 node(s) were unschedulable."
std::string list_reasons(std::size_t nodes, const std::map<std::string, int>& reasons);

// Returns how many feasible nodes end the search. As in Kubernetes, this is all nodes up to 100, and a
// decreasing percentage in larger clusters.
std::size_t feasible_nodes_wanted(std::size_t nodes);

// `start` is where the search begins, so that all nodes are considered over time. `pick` chooses among the
// nodes with the best score.
Decision decide(const PodInfo& pod, const Cluster& cluster, std::size_t start, std::uint64_t pick,
                Plugins plugins = scheduler::plugins());

struct Objection {
  const Plugin* plugin = nullptr;
  std::string reason;
};
struct NodeVerdict {
  const NodeInfo* node = nullptr;
  std::vector<Objection> objections = {};  // empty if the pod fits
};
// Runs the same filters as decide(), but on every node, and does not stop at the first plugin that refuses a
// node. If the pod names its nodes, as the pods of DaemonSets do, the result has only those.
std::vector<NodeVerdict> judge_nodes(const PodInfo& pod, const Cluster& cluster,
                                     Plugins plugins = scheduler::plugins());

}  // namespace coxswain::scheduler
