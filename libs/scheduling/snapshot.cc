#include "libs/scheduling/snapshot.h"

#include <algorithm>
#include <array>
#include <map>
#include <numeric>
#include <unordered_map>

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

bool is_needed_by_itself(const PodInfo& pod, const PodInfo& other) {
  return !other.host_ports.empty() || std::ranges::any_of(plugins(), [&](const Plugin& plugin) {
    return plugin.reads_details != nullptr && plugin.reads_details(pod, other);
  });
}

// What the selectors of `pod` can tell about `other`: which of them may select it, and then also its
// namespace.
using Selection = std::pair<std::vector<bool>, std::string_view>;

Selection selection_of(const PodInfo& pod, const PodInfo& other) {
  Selection selection;
  for (const Plugin& plugin : plugins()) {
    if (plugin.may_select != nullptr) plugin.may_select(pod, other, selection.first);
  }
  if (std::ranges::contains(selection.first, true)) selection.second = other.ns;
  return selection;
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
  }
}

// On each node, the first of the pods stands for all of them.
void Snapshot::place_sum(const std::vector<const Shape*>& shapes) {
  std::unordered_map<std::size_t, std::shared_ptr<PodInfo>> sums;  // by node; there may be few
  for (const Shape* shape : shapes) {
    for (const Shape::Pod& pod : shape->summed) {
      std::shared_ptr<PodInfo>& sum = sums[pod.node];
      if (sum == nullptr) {
        sum = std::make_shared<PodInfo>();
        sum->ns = shape->like.ns;
        sum->name = pod.name;
        sum->labels = shape->like.labels;
        sum->deleting = shape->like.deleting;
        sum->node_name = node_names_[pod.node];
      }
      sum->requests.add(shape->like.requests);
    }
  }
  for (auto& [node, sum] : sums) {
    sums_.push_back(sum->key());
    cluster_.set_pod(std::move(sum));
  }
}

void Snapshot::remove_sums() {
  for (const std::string& key : std::exchange(sums_, {})) cluster_.remove_pod(key);
}

Cluster& Snapshot::cluster() {
  remove_sums();
  for (auto& [text, shape] : shapes_) place_each(shape);
  return cluster_;
}

Cluster& Snapshot::cluster_to_filter(const PodInfo& pod) {
  remove_sums();
  std::map<Selection, std::vector<const Shape*>> alike;
  for (auto& [text, shape] : shapes_) {
    if (is_needed_by_itself(pod, shape.like)) place_each(shape);
    if (!shape.summed.empty()) alike[selection_of(pod, shape.like)].push_back(&shape);
  }
  for (const auto& [selection, shapes] : alike) place_sum(shapes);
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
