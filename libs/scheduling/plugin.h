// A scheduler plugin is one file in plugins/. It is found by its name: plugins/node_name.cc defines the
// function `Plugin node_name()`. No other file changes.
//
// A plugin is a struct of optional pure functions, one for each extension point that it uses. The extension
// points, names, messages and weights are those of Kubernetes' scheduling framework, so that its
// documentation is valid here, too. For one pod, the functions are called in this order:
//
//   read_pod      when the pod has changed: keeps what the plugin needs to know about it
//   pre_enqueue   may hold the pod back from the queue
//   pre_filter    once for each attempt: sees the whole cluster, and prepares the filter
//   filter        for each node: does the pod fit?
//   post_filter   when the pod fits no node: may preempt other pods
//   pre_score     once for each attempt: prepares the score
//   score         for each node that fits: how good is it? Then `normalize` for all scores together.
//   reserve       for the best node: what does the pod take there, besides the resources that it requests?
//   permit        may hold the pod back, although it has a node now
//   pre_bind      prepares what the pod needs on its node, such as volumes
//   bind          gives the pod its node in the API
//
// From `reserve` on, the pod counts as if it were on its node. If it does not get there, because a plugin
// refuses it, a request fails or the pod is deleted, then everything that was reserved is free again.
//
// A pod that a plugin has refused is retried after the cluster events in that plugin's `retry_on`. Functions
// never wait and send no requests: they return what they need (see Answer).
#pragma once

#include <any>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <typeinfo>
#include <vector>

#include "libs/scheduling/cluster.h"
#include "libs/scheduling/model.h"

namespace coxswain::scheduler {

// The result of pre_filter and pre_score.
struct Prepared {
  std::string fits_nowhere = {};  // only from pre_filter: why the pod fits no node, whatever the nodes are
  std::set<std::string> only_nodes = {};  // pre_filter only: the candidate nodes; empty means all nodes
  bool skip = false;                      // skips the plugin's filter (or score) for this pod
  std::any state = {};                    // given to the plugin's filter (or score) in Attempt::state
};

// One attempt to find a node for a pod, as a plugin sees it. The cluster does not change meanwhile.
struct Attempt {
  const PodInfo& pod;
  const Cluster& cluster;
  std::any state = {};  // the state from the plugin's pre_filter (or pre_score)

  template <class T>
  const T& state_as() const {
    return *std::any_cast<T>(&state);
  }
  template <class T>
  T& state_as() {
    return *std::any_cast<T>(&state);
  }
};

// The input of post_filter, after all nodes have refused a pod.
struct Refusals {
  std::size_t nodes = 0;
  // The nodes where the pod might fit if pods of lower priority were removed.
  std::vector<const NodeInfo*> helped_by_preemption = {};
  std::size_t start = 0;  // a random start offset, for searches that do not visit all nodes
  // Runs all filters again, and returns why the pod does not fit the node, or nothing if it fits. With a
  // Trial (cluster.h), a plugin can test the effect of removing pods.
  std::function<std::vector<std::string>(const NodeInfo&)> ask = {};
};

// The result of post_filter.
struct PostFilterResult {
  std::string message = {};  // text to append to the pod's unschedulable message
  // The node where the pod will fit when its victims are gone. Other pods do not get this capacity, unless
  // their priority is higher. "" clears the nomination, and nullopt keeps it.
  std::optional<std::string> nominated_node = {};
  std::vector<const PodInfo*> victims = {};  // the pods that the scheduler must delete
  bool is_incomplete = false;                // another attempt would search other nodes
};

using Nodes = std::span<const NodeInfo* const>;

// A pod that has a node, but is not bound to it yet.
struct AssumedPod {
  const PodInfo& pod;  // its details include the data from `reserve`
  const NodeInfo& node;
  const Cluster& cluster;
};

// A request to the API server that creates or changes an object.
struct Write {
  std::string method;  // POST, PUT or PATCH
  std::string path;    // "/api/v1/namespaces/NAMESPACE/pods/NAME"
  std::string body;    // JSON
  std::string content_type = "application/json";
};

// The result of permit and pre_bind. If no field is set, the pod proceeds.
struct Answer {
  // Why the pod cannot have this node.
  std::string refused = {};
  // A request to send first. When it fails, the pod is tried again later, perhaps on another node.
  std::optional<Write> write = {};
  // The pod waits until the same function lets it continue. The function is called again after changes of the
  // pod, and after those that `retry_on` names. The pod is refused when it has waited for this long.
  std::int64_t wait_ms = 0;
  // If true, the refused pod is retried without waiting for a cluster event, because it may fit another node.
  bool try_again = false;
};

// A kind of API object that a plugin reads.
struct Kind {
  std::string_view group, version, kind, plural;
  bool namespaced = true;
  const std::type_info* type = nullptr;                               // the type in which an object is cached
  std::shared_ptr<const void> (*read)(const json::Value&) = nullptr;  // converts an object to that type
};

// T is a type from api/types, or a smaller view type with the same constants and a from_json.
template <class T>
Kind kind_of() {
  return {T::kGroup,
          T::kVersion,
          T::kKind,
          T::kPlural,
          T::kNamespaced,
          &typeid(T),
          [](const json::Value& value) -> std::shared_ptr<const void> {
            auto object = std::make_shared<T>();
            from_json(value, *object);
            return object;
          }};
}

struct Plugin {
  const char* name = "";
  // Filters run in this order, and the first one that refuses a node gives the reason. The value is ten times
  // the plugin's position in Kubernetes' list of default plugins (default_plugins.go), so that other plugins
  // can be inserted between them.
  int order = 0;
  // Whether the DaemonSet controller applies this filter, too. A node that it refuses gets no pod of the
  // DaemonSet.
  bool selects_nodes_of_daemons = false;

  // The kinds that the plugin reads besides pods and nodes. It finds the objects with Cluster::object<T>.
  std::vector<Kind> kinds = {};

  // Stores in `info.details` any pod data that the plugin's other functions need.
  void (*read_pod)(const api::core::v1::Pod& pod, PodInfo& info) = nullptr;
  // The fields that read_pod needs of the other pods, while one pod is scheduled. A Snapshot (snapshot.h)
  // reads only these fields of them, and those that all plugins share.
  std::vector<std::string_view> fields_of_other_pods = {};
  // Returns whether the filter of `pod` may read what read_pod has stored in `other`. A Snapshot then keeps
  // `other` by itself.
  bool (*reads_details)(const PodInfo& pod, const PodInfo& other) = nullptr;
  // For each selector with which the filter of `pod` reads other pods, appends whether it may select `other`.
  // A Snapshot sums up the pods of a node for which all answers are equal, so count with `requests.pods`.
  void (*may_select)(const PodInfo& pod, const PodInfo& other, std::vector<bool>& answers) = nullptr;

  // Returns whether the pod may be scheduled now. It is called again whenever the pod changes.
  bool (*pre_enqueue)(const PodInfo&) = nullptr;

  // The ClusterEvents that may unblock a pod that this plugin has refused or keeps waiting. The optional
  // `change_helps` is a queueing hint: it can rule out a change for a specific pod.
  unsigned retry_on = 0;
  bool (*change_helps)(const PodInfo&, const ClusterChange&) = nullptr;
  // Returns whether an update of the refused pod may make it fit. If this is null, no update helps.
  bool (*update_helps)(const PodInfo& before, const PodInfo& now) = nullptr;

  Prepared (*pre_filter)(const PodInfo&, const Cluster&) = nullptr;
  // Appends why the pod does not fit the node, or nothing when it does.
  void (*filter)(const Attempt&, const NodeInfo&, std::vector<std::string>& reasons) = nullptr;
  // Updates the filter's state when a Trial (cluster.h) adds a pod to a node (`sign` 1) or removes it (-1). A
  // plugin needs this if its pre_filter reads the pods on nodes, because rerunning pre_filter for thousands
  // of simulated moves would be too slow. If pre_filter has returned a state, this is called even when `skip`
  // is set.
  void (*pod_moved)(Attempt&, const PodInfo& pod, const NodeInfo&, int sign) = nullptr;
  // Returns whether preempting pods may make the refused node fit. If this is null, preemption never helps.
  bool (*preemption_may_help)(const Attempt&, const NodeInfo&) = nullptr;
  // Plugins are asked in order until one nominates a node.
  PostFilterResult (*post_filter)(const PodInfo&, const Cluster&, const Refusals&) = nullptr;

  Prepared (*pre_score)(const PodInfo&, const Cluster&, Nodes feasible) = nullptr;
  std::int64_t (*score)(const Attempt&, const NodeInfo&) = nullptr;
  // Scales the scores of all nodes to 0..100. Leave it null if `score` already returns that range.
  void (*normalize)(std::span<std::int64_t> scores) = nullptr;
  std::int64_t weight = 1;  // the score's multiplier

  // Records a reservation that the pod's spec does not determine, such as the choice of a device. Other
  // attempts find the reservation with Cluster::pods_with until the node of the pod is known from the API.
  // Called with the state of the filter, and only if the plugin has filtered the nodes.
  void (*reserve)(const Attempt&, const NodeInfo&, Details& reserved) = nullptr;
  Answer (*permit)(const AssumedPod&) = nullptr;
  // The writes of pre_bind are not undone if binding fails. The next attempt must handle them.
  Answer (*pre_bind)(const AssumedPod&) = nullptr;
  // The first plugin that has this function binds all pods.
  Write (*bind)(const AssumedPod&) = nullptr;
};

using Plugins = std::span<const Plugin>;

// The built-in plugins, sorted by `order`.
Plugins plugins();

// Whether the change may help a pod that the plugin has refused.
bool may_help(const Plugin& plugin, const PodInfo& pod, const ClusterChange& change);

// For Plugin::normalize: the highest score becomes 100, or 0 with normalize_reversed().
void normalize_by_maximum(std::span<std::int64_t> scores);
void normalize_reversed(std::span<std::int64_t> scores);

}  // namespace coxswain::scheduler
