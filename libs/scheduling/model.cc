#include "libs/scheduling/model.h"

#include <algorithm>

#include "libs/api/rules/image_name.h"
#include "libs/scheduling/plugin.h"

namespace coxswain::scheduler {
namespace {

using api::core::v1::Container;

constexpr std::int64_t kDefaultCpuMilli = 100;
constexpr std::int64_t kDefaultMemoryBytes = 200LL * 1024 * 1024;

// Whether a scheduler or the kubelet has confirmed the pod's node. The api-server sets PodScheduled with
// every binding, from any scheduler. For a pod without a binding, the kubelet sets it when it accepts the
// pod.
bool is_confirmed(const api::core::v1::PodStatus& status) {
  if (status.startTime || (!status.phase.empty() && status.phase != "Pending")) return true;
  return std::any_of(status.conditions.begin(), status.conditions.end(),
                     [](const auto& c) { return c.type == "PodScheduled" && c.status == "True"; });
}

}  // namespace

void HostPorts::remove(const HostPorts& others) {
  for (const HostPort& port : others.ports_) {
    if (const auto own = ports_.find(port); own != ports_.end()) ports_.erase(own);
  }
}

bool HostPorts::conflict_with(const HostPorts& others) const {
  // Iterates over the smaller set, because a pod may have thousands of ports.
  if (ports_.size() > others.ports_.size()) return others.conflict_with(*this);
  static const std::string kAnyAddress = "0.0.0.0";
  return std::any_of(ports_.begin(), ports_.end(), [&](const HostPort& port) {
    if (port.ip != kAnyAddress)
      return others.ports_.contains(port) || others.ports_.contains({kAnyAddress, port.protocol, port.port});
    const auto first = others.ports_.lower_bound({"", port.protocol, port.port});
    return first != others.ports_.end() && first->port == port.port && first->protocol == port.protocol;
  });
}

PodInfo pod_info(const api::core::v1::Pod& pod) {
  PodInfo info;
  info.ns = pod.metadata.namespace_;
  info.name = pod.metadata.name;
  info.uid = pod.metadata.uid;
  info.labels = pod.metadata.labels;
  for (const auto& owner : pod.metadata.ownerReferences) {
    if (owner.controller == true &&
        (owner.kind == "ReplicaSet" || owner.kind == "StatefulSet" || owner.kind == "ReplicationController"))
      info.workload = info.ns + "/" + owner.uid.substr(0, 36);  // only a forged uid is longer
  }
  info.node_name = pod.spec.nodeName;
  info.nominated_node = pod.status.nominatedNodeName;
  info.scheduler_name = pod.spec.schedulerName;
  info.priority = pod.spec.priority.value_or(0);
  info.generation = pod.metadata.generation;
  info.created_unix_ms = pod.metadata.creationTimestamp.unix_ms;
  info.requests = api::held_requests(pod);
  for (const Container& container : pod.spec.containers) {
    const Resources needs = api::parse_resources(container.resources.requests);
    info.scoring_cpu_milli +=
        container.resources.requests.contains("cpu") ? needs.cpu_milli : kDefaultCpuMilli;
    info.scoring_memory_bytes +=
        container.resources.requests.contains("memory") ? needs.memory_bytes : kDefaultMemoryBytes;
    info.images.push_back(api::tagged_image_name(container.image));
  }
  info.host_ports = HostPorts(api::host_ports(pod.spec));
  info.tolerations = api::Tolerations(pod.spec.tolerations);
  info.node_selector = pod.spec.nodeSelector;
  if (pod.spec.affinity) info.node_affinity = pod.spec.affinity->nodeAffinity;
  info.never_preempts = pod.spec.preemptionPolicy.value_or("") == "Never";
  if (pod.status.startTime) info.started_unix_ms = pod.status.startTime->unix_ms;
  info.deleting = pod.metadata.deletionTimestamp.has_value();
  info.preempted = std::any_of(pod.status.conditions.begin(), pod.status.conditions.end(), [](const auto& c) {
    return c.type == "DisruptionTarget" && c.status == "True" && c.reason == kPreemptionByScheduler;
  });
  info.finished = pod.status.phase == "Succeeded" || pod.status.phase == "Failed";
  info.unconfirmed = !pod.spec.nodeName.empty() && !is_confirmed(pod.status);
  for (const Plugin& plugin : plugins()) {
    if (plugin.read_pod != nullptr) plugin.read_pod(pod, info);
  }
  return info;
}

NodeInfo node_info(const api::core::v1::Node& node) {
  NodeInfo info;
  info.name = node.metadata.name;
  info.labels = node.metadata.labels;
  info.taints = node.spec.taints;
  info.unschedulable = node.spec.unschedulable;
  info.allocatable = api::parse_resources(node.status.allocatable);
  for (const auto& image : node.status.images) {
    for (const std::string& name : image.names) info.images[api::tagged_image_name(name)] = image.sizeBytes;
  }
  return info;
}

}  // namespace coxswain::scheduler
