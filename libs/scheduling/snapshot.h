// Builds the scheduler's view of a cluster from stored objects, to answer questions outside of the scheduler:
// why a pod has no node, and where new pods would be placed. Pure.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/common/json/series_projection.h"
#include "libs/scheduling/cycle.h"

namespace coxswain::scheduler {

inline constexpr std::string_view kDefaultScheduler = "default-scheduler";

// The objects are compact JSON, as json::write() produces it. Unreadable ones are ignored. Add the nodes
// first.
class Snapshot {
 public:
  Snapshot();
  void add_node(std::string_view text);
  // Counts a pod that has a node, or is nominated to one.
  void add_pod(std::string_view text);
  // Adds an object of one of the kinds in Plugin::kinds.
  void add_object(const Kind& kind, std::string_view text);

  // Returns the cluster with all its pods.
  Cluster& cluster();
  // Returns a cluster that is enough for judge_nodes() with this pod, also without some of its selectors, and
  // is much quicker to build. The pods of a node that its filters cannot tell apart appear as one pod. They
  // cannot be preempted or scored.
  Cluster& cluster_to_filter(const PodInfo& pod);

 private:
  // Parsing every pod would take seconds in a large cluster. The pods of a workload differ only in their
  // names, nodes and start times, so the rest is parsed once.
  struct Shape {
    struct Pod {
      std::string name;
      std::size_t node;
      std::array<char, 24> started;
    };
    PodInfo like;
    std::vector<Pod> summed = {};  // the pods that are not in the cluster by themselves yet
  };
  void place_each(Shape& shape);
  void place_sum(const std::vector<const Shape*>& shapes);
  void remove_sums();

  Cluster cluster_;
  json::SeriesProjection pod_fields_, node_fields_;
  TextMap<Shape> shapes_;
  TextMap<std::size_t> node_numbers_;
  std::vector<std::string> node_names_;
  std::vector<std::string> sums_;  // their keys in the cluster
};

PodInfo pod_info(const json::Value& pod);

// Whether a plugin holds the pod back from the queue, as SchedulingGates does.
bool is_held_back(const PodInfo& pod);

struct Placement {
  std::string node;                  // "" if the pod would stay pending
  std::string message;               // why it would stay pending, in the words of the scheduler
  std::vector<std::string> victims;  // NAMESPACE/NAME of the pods that it would preempt
};

// Returns where the scheduler would place these pods, in their order. Pods of higher priority choose first,
// and each pod sees those that were placed before it. They stay in `cluster`, and their victims leave it. The
// pods need distinct names. Among nodes with the same score, the real scheduler chooses at random.
std::vector<Placement> place_pods(const std::vector<PodInfo>& pods, Cluster& cluster);

}  // namespace coxswain::scheduler
