#include "libs/scheduling/snapshot.h"

#include <algorithm>
#include <array>
#include <numeric>

#include "libs/common/base/clock.h"

namespace coxswain::scheduler {
namespace {

// What pod_info() needs to tell how a pod affects other pods.
constexpr std::string_view kPodFields[] = {"metadata.namespace",
                                           "metadata.labels",
                                           "metadata.ownerReferences",
                                           "metadata.deletionTimestamp",

                                           "spec.priority",
                                           "spec.overhead",
                                           "spec.resources",
                                           "spec.hostNetwork",
                                           "spec.containers.name",
                                           "spec.containers.resources",
                                           "spec.containers.ports",
                                           "spec.initContainers.name",
                                           "spec.initContainers.resources",
                                           "spec.initContainers.ports",
                                           "spec.initContainers.restartPolicy",
                                           "status.phase",

                                           "status.nominatedNodeName",
                                           "status.resources",
                                           "status.conditions.type",
                                           "status.conditions.status",
                                           "status.conditions.reason",
                                           "status.containerStatuses.name",
                                           "status.containerStatuses.resources",
                                           "status.containerStatuses.allocatedResources",
                                           "status.initContainerStatuses.name",
                                           "status.initContainerStatuses.resources",
                                           "status.initContainerStatuses.allocatedResources"};

std::vector<std::string_view> pod_fields() {
  std::vector<std::string_view> fields(std::begin(kPodFields), std::end(kPodFields));
  for (const Plugin& plugin : plugins())
    fields.insert(fields.end(), plugin.fields_of_other_pods.begin(), plugin.fields_of_other_pods.end());
  return fields;
}

Placement place_pod(const PodInfo& pod, Cluster& cluster, std::size_t& start) {
  const auto shared = std::make_shared<const PodInfo>(pod);
  if (!pod.node_name.empty()) {
    cluster.assume(shared, pod.node_name);
    return {.node = pod.node_name};
  }
  if (pod.scheduler_name != kDefaultScheduler && !pod.scheduler_name.empty())
    return {.message = "the pod waits for the scheduler " + pod.scheduler_name};
  if (is_held_back(pod)) return {.message = "the pod has scheduling gates"};
  Placement placement;
  Decision decision = decide(pod, cluster, start, 0);
  if (!decision.victims.empty()) {
    for (const PodPointer& victim : decision.victims) {
      placement.victims.push_back(victim->key());
      cluster.remove_pod(victim->key());
    }
    cluster.nominate(shared, decision.nominated_node);
    decision = decide(pod, cluster, start, 0);
  }
  start += decision.nodes_seen;
  placement.node = decision.node;
  cluster.withdraw(pod.key(), decision.node);
  if (decision.node.empty()) {
    placement.message = decision.message();
    return placement;
  }
  auto placed = std::make_shared<PodInfo>(pod);
  placed->details.add_all(decision.reserved);
  cluster.assume(std::move(placed), decision.node);
  return placement;
}

}  // namespace

Snapshot::Snapshot()
    : pod_fields_(pod_fields(), {"metadata.name", "spec.nodeName", "status.startTime"}),
      node_fields_({"metadata.name", "metadata.labels", "spec", "status.allocatable", "status.images"}) {}

void Snapshot::add_node(std::string_view text) {
  const auto parsed = json::parse(node_fields_.copy(text));
  if (!parsed.ok()) return;
  api::core::v1::Node node;
  api::from_json(*parsed, node);
  cluster_.set_node(node_info(node));
  if (node_numbers_.emplace(node.metadata.name, node_names_.size()).second)
    node_names_.push_back(node.metadata.name);
}

void Snapshot::add_pod(std::string_view text) {
  const std::string_view projected = pod_fields_.copy(text);
  const std::string_view name = pod_fields_.taken(0), node = pod_fields_.taken(1),
                         started = pod_fields_.taken(2);
  auto shape = shapes_.find(projected);
  if (shape == shapes_.end()) {
    auto parsed = json::parse(projected);
    if (!parsed.ok()) return;
    // Whether a pod has these fields is part of its shape.
    if (json::Value* field = parsed->find_path({"spec", "nodeName"})) *field = node;
    if (json::Value* field = parsed->find_path({"status", "startTime"})) *field = started;
    shape = shapes_.emplace(projected, Shape{pod_info(*parsed)}).first;
  }
  const PodInfo& like = shape->second.like;
  if (like.finished || like.unconfirmed) return;
  if (const auto number = node_numbers_.find(node); number != node_numbers_.end()) {
    Shape::Pod& pod = shape->second.summed.emplace_back(Shape::Pod{std::string(name), number->second, {}});
    started.copy(pod.started.data(), pod.started.size() - 1);
    has_sums_ = false;
  } else if (node.empty() && !like.nominated_node.empty() && !like.deleting && !is_held_back(like)) {
    auto pod = std::make_shared<PodInfo>(like);
    pod->name = name;
    cluster_.nominate(std::move(pod), like.nominated_node);
  }
}

void Snapshot::place_each(Shape& shape) {
  for (const Shape::Pod& one : std::exchange(shape.summed, {})) {
    auto pod = std::make_shared<PodInfo>(shape.like);
    pod->name = one.name;
    pod->node_name = node_names_[one.node];
    parse_rfc3339(one.started.data(), &pod->started_unix_ms);
    cluster_.set_pod(std::move(pod));
    has_sums_ = false;
  }
}

// The sum of a node is a pod without a namespace, and with the name of the node.
void Snapshot::place_sums() {
  if (std::exchange(has_sums_, true)) return;
  std::vector<PodInfo> sums(node_names_.size());
  for (const auto& [text, shape] : shapes_) {
    for (const Shape::Pod& pod : shape.summed) sums[pod.node].requests.add(shape.like.requests);
  }
  for (std::size_t i = 0; i < sums.size(); ++i) {
    sums[i].name = sums[i].node_name = node_names_[i];
    if (sums[i].requests.pods == 0)
      cluster_.remove_pod(sums[i].key());
    else
      cluster_.set_pod(std::make_shared<const PodInfo>(std::move(sums[i])));
  }
}

Cluster& Snapshot::cluster() {
  for (auto& [text, shape] : shapes_) place_each(shape);
  place_sums();
  return cluster_;
}

Cluster& Snapshot::cluster_to_filter(const PodInfo& pod) {
  const auto may_select = [&](const PodInfo& other) {
    return std::ranges::any_of(plugins(), [&](const Plugin& plugin) {
      return plugin.may_select != nullptr && plugin.may_select(pod, other);
    });
  };
  if (may_select(PodInfo())) return cluster();  // it would take a sum for a pod
  for (auto& [text, shape] : shapes_) {
    const PodInfo& like = shape.like;
    if (!like.details.values().empty() || !like.host_ports.empty() || may_select(like)) place_each(shape);
  }
  place_sums();
  return cluster_;
}

void Snapshot::add_object(const Kind& kind, std::string_view text) {
  const auto parsed = json::parse(text);
  if (!parsed.ok()) return;
  const std::string ns = kind.namespaced ? parsed->get_string_path({"metadata", "namespace"}) + "/" : "";
  cluster_.set_object(*kind.type, ns + parsed->get_string_path({"metadata", "name"}), kind.read(*parsed));
}

PodInfo pod_info(const json::Value& pod) {
  api::core::v1::Pod typed;
  api::from_json(pod, typed);
  return pod_info(typed);
}

bool is_held_back(const PodInfo& pod) {
  return std::ranges::any_of(plugins(), [&](const Plugin& plugin) {
    return plugin.pre_enqueue != nullptr && !plugin.pre_enqueue(pod);
  });
}

std::vector<Placement> place_pods(const std::vector<PodInfo>& pods, Cluster& cluster) {
  std::vector<std::size_t> order(pods.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {}, [&](std::size_t i) { return std::pair(-std::int64_t{pods[i].priority}, i); });
  std::vector<Placement> placements(pods.size());
  std::size_t start = 0;
  for (const std::size_t i : order) placements[i] = place_pod(pods[i], cluster, start);
  return placements;
}

}  // namespace coxswain::scheduler
