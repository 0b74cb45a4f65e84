#include "libs/scheduling/cluster.h"

#include <algorithm>
#include <utility>

namespace coxswain::scheduler {
namespace {

bool same(const Resources& a, const Resources& b) {
  return a.cpu_milli == b.cpu_milli && a.memory_bytes == b.memory_bytes &&
         a.ephemeral_bytes == b.ephemeral_bytes && a.pods == b.pods && a.extended == b.extended;
}

bool same_taints(const std::vector<api::core::v1::Taint>& a, const std::vector<api::core::v1::Taint>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(), [](const auto& x, const auto& y) {
    return x.key == y.key && x.value == y.value && x.effect == y.effect;
  });
}

}  // namespace

// Adds the pod to its node's totals (sign 1), or subtracts it (-1).
void Cluster::account(const PodInfo& pod, const std::string& on, int sign) const {
  const auto at = nodes_.find(on);
  if (at == nodes_.end()) {
    auto& pods = without_node_[on];
    if (sign > 0) pods.insert(&pod);
    if (sign < 0) pods.erase(&pod);
    if (pods.empty()) without_node_.erase(on);
    return;
  }
  NodeInfo& node = *at->second;
  if (sign > 0) {
    node.pods.push_back(&pod);
    index(pod, node);
    node.requested.add(pod.requests);
    node.host_ports.add(pod.host_ports);
  } else {
    std::erase(node.pods, &pod);
    unindex(pod);
    node.requested.sub(pod.requests);
    node.host_ports.remove(pod.host_ports);
  }
  node.scoring_cpu_milli += sign * pod.scoring_cpu_milli;
  node.scoring_memory_bytes += sign * pod.scoring_memory_bytes;
}

void Cluster::index(const PodInfo& pod, const NodeInfo& node) const {
  by_namespace_[pod.ns].emplace(&pod, &node);
  if (!pod.workload.empty() && !pod.deleting) ++by_workload_[pod.workload][&node];
  for (const auto& [type, value] : pod.details.values()) by_detail_[*type].emplace(&pod, &node);
}

void Cluster::unindex(const PodInfo& pod) const {
  const auto at = by_namespace_.find(pod.ns);
  if (!pod.workload.empty() && !pod.deleting) {
    PodCounts& counts = by_workload_[pod.workload];
    const NodeInfo* node = at->second[&pod];
    if (--counts[node] <= 0) counts.erase(node);
    if (counts.empty()) by_workload_.erase(pod.workload);
  }
  at->second.erase(&pod);
  if (at->second.empty()) by_namespace_.erase(at);
  for (const auto& [type, value] : pod.details.values()) by_detail_[*type].erase(&pod);
}

void Cluster::count_images(const NodeInfo& node, int sign) {
  for (const auto& [image, bytes] : node.images) {
    if ((image_nodes_[image] += sign) <= 0) image_nodes_.erase(image);
  }
}

ClusterChange Cluster::set_node(NodeInfo node) {
  const auto at = nodes_.find(node.name);
  if (at == nodes_.end()) {
    count_images(node, 1);
    const std::string name = node.name;
    auto& slot = nodes_[name];
    slot = std::make_unique<NodeInfo>(std::move(node));
    order_.push_back(slot.get());
    if (const auto pods = without_node_.extract(name); !pods.empty()) {
      for (const PodInfo* pod : pods.mapped()) account(*pod, name, 1);
    }
    return {.events = kNodeAdded, .node = slot.get()};
  }
  NodeInfo& old = *at->second;
  unsigned events = 0;
  if (!same(old.allocatable, node.allocatable)) events |= kNodeAllocatable;
  if (old.labels != node.labels) events |= kNodeLabels;
  if (!same_taints(old.taints, node.taints) || old.unschedulable != node.unschedulable) events |= kNodeTaints;
  if (old.images != node.images) {
    count_images(old, -1);
    count_images(node, 1);
  }
  node.pods = std::move(old.pods);
  node.requested = std::move(old.requested);
  node.scoring_cpu_milli = old.scoring_cpu_milli;
  node.scoring_memory_bytes = old.scoring_memory_bytes;
  node.host_ports = std::move(old.host_ports);
  old = std::move(node);
  return {.events = events, .node = &old};
}

ClusterChange Cluster::remove_node(const std::string& name) {
  const auto at = nodes_.find(name);
  if (at == nodes_.end()) return {};
  count_images(*at->second, -1);
  for (const PodInfo* pod : at->second->pods) {
    unindex(*pod);
    without_node_[name].insert(pod);
  }
  std::erase(order_, at->second.get());
  nodes_.erase(at);
  return {.events = kNodeRemoved};
}

void Cluster::place(Placed placed) {
  Placed& slot = pods_[placed.pod->key()];
  if (slot.pod != nullptr) account(*slot.pod, slot.node, -1);
  slot = std::move(placed);
  account(*slot.pod, slot.node, 1);
}

ClusterChange Cluster::set_pod(PodPointer pod) {
  const auto old = pods_.find(pod->key());
  const bool counted = old != pods_.end() && old->second.pod->uid == pod->uid;
  if (pod->finished || (pod->unconfirmed && !counted))
    return old == pods_.end() ? ClusterChange{} : remove_pod(pod->key());
  ClusterChange change{.events = kPodAdded, .pod = pod};
  if (old != pods_.end() && old->second.node != pod->node_name) {
    change.events |= kPodRemoved;
    change.pod_before = old->second.pod;
  } else if (old != pods_.end() && !old->second.assumed) {
    change.events = old->second.pod->labels == pod->labels ? 0U : kPodLabels;
    const Resources &before = old->second.pod->requests, &now = pod->requests;
    if (now.cpu_milli < before.cpu_milli || now.memory_bytes < before.memory_bytes)
      change.events |= kPodShrunk;
    change.pod_before = old->second.pod;
  }
  const std::string node = pod->node_name;
  place({std::move(pod), node, false});
  return change;
}

ClusterChange Cluster::remove_pod(const std::string& key) {
  const auto at = pods_.find(key);
  if (at == pods_.end()) return {};
  account(*at->second.pod, at->second.node, -1);
  ClusterChange change{
      .events = kPodRemoved, .pod_before = std::move(at->second.pod), .freed = node(at->second.node)};
  pods_.erase(at);
  return change;
}

ClusterChange Cluster::assume(PodPointer pod, const std::string& node) {
  ClusterChange change{.events = kPodAssumed, .pod = pod};
  place({std::move(pod), node, true});
  return change;
}

ClusterChange Cluster::set_object(const std::type_info& type, const std::string& key,
                                  std::shared_ptr<const void> object) {
  auto& objects = objects_[std::type_index(type)];
  ClusterChange change{.events = kObject, .object_before = nullptr, .object = object, .object_type = &type};
  if (const auto old = objects.find(key); old != objects.end()) {
    change.object_before = std::move(old->second);
    objects.erase(old);
  }
  if (object != nullptr) objects.emplace(key, std::move(object));
  return change;
}

const NodeInfo* Cluster::node(const std::string& name) const {
  const auto at = nodes_.find(name);
  return at == nodes_.end() ? nullptr : at->second.get();
}

PodPointer Cluster::pod(const std::string& key) const {
  const auto at = pods_.find(key);
  return at == pods_.end() ? nullptr : at->second.pod;
}

ClusterChange Cluster::withdraw(const std::string& key, const std::string& node) {
  const auto old = nominations_.find(key);
  if (old == nominations_.end()) return {};
  const Nomination nomination = std::move(old->second);
  nominations_.erase(old);
  const auto at = nominated_.find(nomination.node);
  std::erase(at->second, nomination.pod);
  if (at->second.empty()) nominated_.erase(at);
  if (nomination.node == node) return {};
  return {.events = kPodRemoved, .pod_before = nomination.pod, .freed = this->node(nomination.node)};
}

ClusterChange Cluster::nominate(PodPointer pod, const std::string& node) {
  ClusterChange change = withdraw(pod->key(), node);
  if (node.empty()) return change;
  nominations_.emplace(pod->key(), Nomination{pod, node});
  nominated_[node].push_back(std::move(pod));
  return change;
}

std::string Cluster::nominated_node(const std::string& key) const {
  const auto at = nominations_.find(key);
  return at == nominations_.end() ? "" : at->second.node;
}

const std::vector<PodPointer>& Cluster::nominated_to(const std::string& node) const {
  static const std::vector<PodPointer> none;
  const auto at = nominated_.find(node);
  return at == nominated_.end() ? none : at->second;
}

void Trial::change(const PodInfo& pod, const NodeInfo& node, int sign) {
  cluster_.account(pod, node.name, sign);
  cluster_.moves_.push_back({&pod, &node, sign, ++cluster_.move_number_});
}

Trial::~Trial() {
  for (auto& moves = cluster_.moves_; moves.size() > first_; moves.pop_back())
    cluster_.account(*moves.back().pod, moves.back().node->name, -moves.back().sign);
}

}  // namespace coxswain::scheduler
