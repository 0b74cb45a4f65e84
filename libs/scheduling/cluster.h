// The scheduler's view of the cluster, updated incrementally. Pods that are being bound count as if they were
// already on their nodes (assumed). Not thread-safe. The view does not change during a scheduling attempt, so
// plugins use it as their snapshot.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <typeindex>
#include <unordered_map>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/scheduling/model.h"

namespace coxswain::scheduler {

// The kinds of changes in the cluster. Plugins name the events after which a pod that they refused may fit.
enum ClusterEvent : unsigned {
  kNodeAdded = 1U << 0,
  kNodeAllocatable = 1U << 1,
  kNodeLabels = 1U << 2,
  kNodeTaints = 1U << 3,  // the taints or spec.unschedulable changed
  kNodeRemoved = 1U << 4,
  kPodAdded = 1U << 5,  // an assigned pod is on its node
  // An assigned pod was deleted, finished or failed to bind; or a pod's nomination ended.
  kPodRemoved = 1U << 6,
  kPodLabels = 1U << 7,   // the labels of an assigned pod changed
  kPodAssumed = 1U << 8,  // a pod has a node now, and will be bound to it
  kObject = 1U << 9,      // an object of a kind that a plugin reads (Plugin::kinds)
  kPodShrunk = 1U << 10,  // an assigned pod was resized, and holds less CPU or memory
};

struct ClusterChange {
  unsigned events = 0;              // ClusterEvents; 0 when nothing that matters has changed
  PodPointer pod_before = nullptr;  // set for kPodRemoved and kPodLabels
  PodPointer pod = nullptr;         // set for kPodAdded, kPodLabels and kPodAssumed
  // The node's new state, valid until the next change; null after kNodeRemoved.
  const NodeInfo* node = nullptr;
  const NodeInfo* freed = nullptr;  // kPodRemoved: the node that the pod has left, if that is known
  // The old and new object for kObject. The old object is null for a creation, and the new object for a
  // deletion.
  std::shared_ptr<const void> object_before = nullptr;
  std::shared_ptr<const void> object = nullptr;
  const std::type_info* object_type = nullptr;
};

using PlacedPods = std::unordered_map<const PodInfo*, const NodeInfo*>;
using PodCounts = std::unordered_map<const NodeInfo*, std::int64_t>;

// In a Trial, a pod has been added to a node (sign 1) or removed from it (-1).
struct Move {
  const PodInfo* pod = nullptr;
  const NodeInfo* node = nullptr;
  int sign = 0;
  std::uint64_t number = 0;  // unique for each move
};

class Cluster {
 public:
  ClusterChange set_node(NodeInfo node);
  ClusterChange remove_node(const std::string& name);
  ClusterChange set_pod(PodPointer pod);  // the pod must be assigned; an unconfirmed pod uses no resources
  // The pod will be bound to the node, and counts as if it were there.
  ClusterChange assume(PodPointer pod, const std::string& node);
  ClusterChange remove_pod(const std::string& key);

  // Nominates `node` for a pod that has no node yet, so that capacity is reserved there; "" nominates none.
  // The capacity that was reserved for the pod on another node is freed.
  ClusterChange nominate(PodPointer pod, const std::string& node);
  // Ends the pod's nomination, if it has one. `node` is the node that the pod gets, or "".
  ClusterChange withdraw(const std::string& key, const std::string& node = "");
  // Returns "" if the pod has no nominated node.
  std::string nominated_node(const std::string& key) const;
  // Returns the pods that are nominated to the node.
  const std::vector<PodPointer>& nominated_to(const std::string& node) const;

  // The key is NAMESPACE/NAME, or NAME. A null object means that it was deleted.
  ClusterChange set_object(const std::type_info& type, const std::string& key,
                           std::shared_ptr<const void> object);

  const std::vector<const NodeInfo*>& nodes() const { return order_; }
  const NodeInfo* node(const std::string& name) const;
  PodPointer pod(const std::string& key) const;  // returns the assigned pod, or null
  // Namespace -> its pods that are on a node.
  const TextMap<PlacedPods>& pods() const { return by_namespace_; }
  // Returns the assigned pods for which a plugin has stored a value of type T in PodInfo::details.
  template <class T>
  const PlacedPods& pods_with() const {
    return find(by_detail_, std::type_index(typeid(T)));
  }
  const PlacedPods& pods_in(const std::string& ns) const { return find(by_namespace_, ns); }
  // How many pods with this PodInfo::workload each node has. Terminating pods do not count.
  const PodCounts& replicas_of(const std::string& workload) const { return find(by_workload_, workload); }
  // An object of a kind that a plugin reads. Null: there is none.
  template <class T>
  const T* object(std::string_view key) const {
    const auto objects = objects_.find(std::type_index(typeid(T)));
    if (objects == objects_.end()) return nullptr;
    const auto at = objects->second.find(key);
    return at == objects->second.end() ? nullptr : static_cast<const T*>(at->second.get());
  }
  // Returns all objects of the type T, by key.
  template <class T>
  const TextMap<std::shared_ptr<const void>>& objects() const {
    static const TextMap<std::shared_ptr<const void>> none;
    const auto found = objects_.find(std::type_index(typeid(T)));
    return found == objects_.end() ? none : found->second;
  }
  const std::map<std::string, std::int64_t>& image_nodes() const { return image_nodes_; }
  // The changes that the active trials have made.
  const std::vector<Move>& moves() const { return moves_; }

 private:
  struct Placed {
    PodPointer pod;
    std::string node;
    bool assumed = false;
  };
  friend class Trial;
  void account(const PodInfo& pod, const std::string& node, int sign) const;
  void place(Placed placed);
  void index(const PodInfo& pod, const NodeInfo& node) const;
  void unindex(const PodInfo& pod) const;
  template <class Map, class Key>
  static const typename Map::mapped_type& find(const Map& pods, const Key& key) {
    static const typename Map::mapped_type none;
    const auto at = pods.find(key);
    return at == pods.end() ? none : at->second;
  }
  void count_images(const NodeInfo& node, int sign);

  std::map<std::string, std::unique_ptr<NodeInfo>> nodes_;
  std::vector<const NodeInfo*> order_;
  TextMap<Placed> pods_;
  // A Trial changes these fields temporarily.
  mutable TextMap<PlacedPods> by_namespace_;
  mutable std::unordered_map<std::type_index, PlacedPods> by_detail_;
  mutable TextMap<PodCounts> by_workload_;
  mutable std::vector<Move> moves_;
  mutable std::uint64_t move_number_ = 0;
  // The pods on nodes that are not known (yet), by the name of the node.
  mutable TextMap<std::set<const PodInfo*>> without_node_;
  std::unordered_map<std::type_index, TextMap<std::shared_ptr<const void>>> objects_;
  std::map<std::string, std::int64_t> image_nodes_;
  struct Nomination {
    PodPointer pod;
    std::string node;
  };
  TextMap<Nomination> nominations_;             // by the key of the pod
  TextMap<std::vector<PodPointer>> nominated_;  // the nominated pods, by node
};

// Simulates the removal of pods from their nodes, or their addition. The cluster shows the simulated state
// until the trial is destroyed. Of two trials, the later one must be destroyed first.
class Trial {
 public:
  explicit Trial(const Cluster& cluster) : cluster_(cluster), first_(cluster.moves_.size()) {}
  ~Trial();
  Trial(const Trial&) = delete;
  Trial& operator=(const Trial&) = delete;
  void remove(const PodInfo& pod, const NodeInfo& node) { change(pod, node, -1); }
  void add(const PodInfo& pod, const NodeInfo& node) { change(pod, node, 1); }

 private:
  void change(const PodInfo& pod, const NodeInfo& node, int sign);

  const Cluster& cluster_;
  const std::size_t first_;  // the index of this trial's first move
};

}  // namespace coxswain::scheduler
