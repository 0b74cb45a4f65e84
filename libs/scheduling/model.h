// The scheduler's input, extracted from Pods and Nodes once, so that a cycle only compares numbers. Plain
// values.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <typeinfo>
#include <utility>
#include <vector>

#include "api/types/core_v1.h"
#include "libs/api/rules/host_ports.h"
#include "libs/api/rules/resources.h"
#include "libs/api/rules/selector.h"
#include "libs/api/rules/taints.h"

namespace coxswain::scheduler {

using api::HostPort;
using api::Resources;

// A set of host ports. It is sorted, because a pod may have thousands of ports.
class HostPorts {
 public:
  HostPorts() = default;
  explicit HostPorts(const std::vector<HostPort>& ports) : ports_(ports.begin(), ports.end()) {}

  bool empty() const { return ports_.empty(); }
  std::size_t size() const { return ports_.size(); }
  void add(const HostPorts& others) { ports_.insert(others.ports_.begin(), others.ports_.end()); }
  void remove(const HostPorts& others);
  // Whether two pods with these ports cannot be on the same node.
  bool conflict_with(const HostPorts& others) const;

 private:
  struct Order {
    bool operator()(const HostPort& a, const HostPort& b) const {
      return std::tie(a.port, a.protocol, a.ip) < std::tie(b.port, b.protocol, b.ip);
    }
  };
  std::multiset<HostPort, Order> ports_;
};

// The data that plugins store with a pod (Plugin::read_pod and Plugin::reserve): at most one value of each
// type. Copies share the values.
class Details {
 public:
  using Value = std::pair<const std::type_info*, std::shared_ptr<const void>>;
  template <class T>
  void add(T value) {
    values_.emplace_back(&typeid(T), std::make_shared<const T>(std::move(value)));
  }
  void add_all(const Details& other) {
    values_.insert(values_.end(), other.values_.begin(), other.values_.end());
  }
  const std::vector<Value>& values() const { return values_; }
  // Returns null if no T is stored.
  template <class T>
  const T* find() const {
    for (const auto& [type, value] : values_) {
      if (*type == typeid(T)) return static_cast<const T*>(value.get());
    }
    return nullptr;
  }

 private:
  std::vector<Value> values_;
};

struct PodInfo {
  std::string ns, name, uid;
  std::map<std::string, std::string> labels;
  std::string node_name;  // "" until bound
  std::string workload;   // NAMESPACE/UID of its ReplicaSet, StatefulSet or ReplicationController, or ""
  std::string scheduler_name;
  std::int32_t priority = 0;
  std::int64_t generation = 0;
  std::int64_t created_unix_ms = 0;
  std::int64_t started_unix_ms = 0;    // when the kubelet started the pod; 0: not yet
  std::string nominated_node;          // status.nominatedNodeName
  Resources requests;                  // `pods` is 1, except in the sums of a Snapshot
  std::int64_t scoring_cpu_milli = 0;  // includes Kubernetes' defaults for containers without requests
  std::int64_t scoring_memory_bytes = 0;
  HostPorts host_ports;
  api::Tolerations tolerations;
  std::map<std::string, std::string> node_selector;
  api::Box<api::core::v1::NodeAffinity> node_affinity;
  std::vector<std::string> images;
  Details details;              // data that individual plugins store
  std::size_t selectors = 0;    // the total size of the pod's selectors for other pods; set by plugins
  bool never_preempts = false;  // preemptionPolicy: Never
  bool deleting = false;
  bool preempted = false;  // the scheduler is deleting this pod as a preemption victim
  bool finished = false;   // the pod has succeeded or failed, and uses no resources
  // The pod was created with `spec.nodeName`, and the kubelet has not accepted it yet. The kubelet may refuse
  // the pod, so its requests are not counted until then.
  bool unconfirmed = false;

  std::string key() const { return ns + "/" + name; }
};

// Queue, cluster and nodes share one copy.
using PodPointer = std::shared_ptr<const PodInfo>;

struct NodeInfo {
  std::string name;
  std::map<std::string, std::string> labels;
  std::vector<api::core::v1::Taint> taints;
  bool unschedulable = false;
  Resources allocatable;
  std::map<std::string, std::int64_t> images;  // name -> bytes
  // The node's pods, including assumed pods, and their totals.
  std::vector<const PodInfo*> pods;
  Resources requested;
  std::int64_t scoring_cpu_milli = 0;
  std::int64_t scoring_memory_bytes = 0;
  HostPorts host_ports;
};

// The reason in the condition DisruptionTarget of pods that the scheduler preempts.
inline constexpr std::string_view kPreemptionByScheduler = "PreemptionByScheduler";

// Converts a Pod, including the details that plugins need.
PodInfo pod_info(const api::core::v1::Pod& pod);
// Converts a Node. The result has no pods yet.
NodeInfo node_info(const api::core::v1::Node& node);

}  // namespace coxswain::scheduler
