#include "services/kubelet/core/admission.h"

#include <arpa/inet.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <utility>

#include "libs/api/rules/node_affinity.h"
#include "libs/api/rules/qos.h"
#include "libs/api/rules/taints.h"
#include "libs/common/base/strings.h"
#include "services/kubelet/core/container_spec.h"
#include "services/kubelet/core/exemption.h"
#include "services/kubelet/core/volume_kinds.h"

namespace coxswain::kubelet {
namespace {

constexpr const char* kAnyAddress = "0.0.0.0";
constexpr std::int32_t kSystemCriticalPriority = 2'000'000'000;

Rejection predicate_failed(const std::string& name, const std::string& why) {
  return {name, "Predicate " + name + " failed: " + why};
}

// A node under pressure admits only critical pods. If only memory is short, it also admits pods that are not
// BestEffort or that tolerate the taint.
std::optional<Rejection> under_pressure(const v1::Pod& pod, const v1::Node& node) {
  std::vector<std::string> conditions;
  for (const auto& condition : node.status.conditions) {
    const std::string& type = condition.type;
    if (condition.status == "True" &&
        (type == "MemoryPressure" || type == "DiskPressure" || type == "PIDPressure"))
      conditions.push_back(type);
  }
  const bool only_memory = conditions == std::vector<std::string>{"MemoryPressure"};
  if (conditions.empty() || is_exempt_from_pressure(pod, only_memory)) return std::nullopt;
  if (only_memory) {
    v1::Taint taint;
    taint.key = "node.kubernetes.io/memory-pressure";
    taint.effect = "NoSchedule";
    if (api::qos_class_of(pod) != "BestEffort" || api::Tolerations(pod.spec.tolerations).tolerate(taint))
      return std::nullopt;
  }
  return Rejection{"Evicted", "The node had condition: [" + join(conditions, " ") + "]. "};
}

// Checks the requirements that neither other pods nor the node's labels can affect.
std::optional<Rejection> wrong_system(const v1::Pod& pod, const v1::Node& node) {
  const auto label = pod.metadata.labels.find("kubernetes.io/os");
  if (label != pod.metadata.labels.end() && label->second != "linux") {
    return Rejection{"PodOSSelectorNodeLabelDoesNotMatch",
                     "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label"};
  }
  if (pod.spec.os && pod.spec.os->name != "linux")
    return Rejection{"PodOSNotSupported", "Failed to admit pod as the OS field doesn't match node OS"};
  const bool strict =
      pod.spec.securityContext && pod.spec.securityContext->supplementalGroupsPolicy.value_or("") == "Strict";
  if (strict && !(node.status.features && node.status.features->supplementalGroupsPolicy.value_or(false))) {
    return Rejection{"SupplementalGroupsPolicyNotSupported",
                     "SupplementalGroupsPolicy=Strict is not supported in this node"};
  }
  return std::nullopt;
}

// Whether this is an extended resource, such as "example.com/gpu".
bool is_extended(const std::string& resource) {
  return resource.contains('/') && !resource.contains("kubernetes.io/");
}

std::int64_t amount_of(const api::Resources& resources, const std::string& extended) {
  const auto found = resources.extended.find(extended);
  return found == resources.extended.end() ? 0 : found->second;
}

std::optional<Rejection> no_room(const api::Resources& wanted, const api::Resources& has,
                                 const api::Resources& used) {
  struct Row {
    std::string name;
    std::int64_t wanted, used, has;
  };
  std::vector<Row> rows = {
      {"pods", wanted.pods, used.pods, has.pods},
      {"cpu", wanted.cpu_milli, used.cpu_milli, has.cpu_milli},
      {"memory", wanted.memory_bytes, used.memory_bytes, has.memory_bytes},
      {"ephemeral-storage", wanted.ephemeral_bytes, used.ephemeral_bytes, has.ephemeral_bytes}};
  for (const auto& [name, amount] : wanted.extended) {
    // A cluster-level extended resource need not appear in the node's status.
    if (is_extended(name) && !has.extended.contains(name)) continue;
    rows.push_back({name, amount, amount_of(used, name), amount_of(has, name)});
  }
  for (const Row& row : rows) {
    if (row.wanted <= 0 || row.wanted <= row.has - row.used) continue;
    return Rejection{"OutOf" + row.name, "Node didn't have enough resource: " + row.name +
                                             ", requested: " + std::to_string(row.wanted) +
                                             ", used: " + std::to_string(row.used) +
                                             ", capacity: " + std::to_string(row.has)};
  }
  return std::nullopt;
}

// Whether another pod already uses one of this pod's host ports. Each port is visited only once.
bool port_taken(const PodRoom& room, const std::map<std::string, PodRoom>& others) {
  if (room.ports.empty()) return false;
  std::map<std::pair<std::string, std::int32_t>, std::set<std::string>> wanted;  // addresses by port
  for (const auto& port : room.ports) wanted[{port.protocol, port.port}].insert(port.ip);
  for (const auto& [uid, other] : others) {
    for (const auto& port : other.ports) {
      const auto found = wanted.find({port.protocol, port.port});
      if (found == wanted.end()) continue;
      if (port.ip == kAnyAddress || found->second.contains(kAnyAddress) || found->second.contains(port.ip))
        return true;
    }
  }
  return false;
}

// Runtimes forward IPv6 traffic through helper processes, to which no limit applies.
std::optional<Rejection> not_ipv4(const PodRoom& room) {
  if (room.forwarded_ports == 0) return std::nullopt;
  for (const auto& port : room.ports) {
    in_addr address{};
    if (::inet_pton(AF_INET, port.ip.c_str(), &address) == 1) continue;
    return predicate_failed(
        "NodePorts", "the hostIP " + port.ip + " is not an IPv4 address, and host ports support only IPv4");
  }
  return std::nullopt;
}

std::optional<Rejection> too_many_ports(const PodRoom& room, const std::map<std::string, PodRoom>& others) {
  if (room.forwarded_ports == 0) return std::nullopt;
  if (room.forwarded_ports > kMostHostPorts) {
    return predicate_failed("NodePorts", "the pod has " + std::to_string(room.forwarded_ports) +
                                             " host ports, and a pod may have " +
                                             std::to_string(kMostHostPorts) +
                                             ": use hostNetwork, which needs none");
  }
  std::size_t sum = room.forwarded_ports;
  for (const auto& [uid, other] : others) sum += other.forwarded_ports;
  if (sum <= kMostHostPortsOfNode) return std::nullopt;
  return predicate_failed("NodePorts", "the pods of this node would have " + std::to_string(sum) +
                                           " host ports, and the limit is " +
                                           std::to_string(kMostHostPortsOfNode) +
                                           ": use a Service, or hostNetwork");
}

// Counts the host mounts for the pod's volumes. Volumes that are plain folders need no mount. But a
// container gets the kubelet's own files through a further mount, which stays until it has started.
std::size_t mounts_of(const v1::Pod& pod) {
  std::size_t out = 0;
  std::set<std::string_view> with_files;
  for (const v1::Volume& v : pod.spec.volumes)
    if (has_files(v)) with_files.insert(v.name);
  for (const v1::Volume& v : pod.spec.volumes)
    if (keeps_secrets(v) || v.image || v.persistentVolumeClaim || v.ephemeral ||
        (v.emptyDir && v.emptyDir->medium == "Memory"))
      ++out;
  for (const auto* containers : {&pod.spec.initContainers, &pod.spec.containers})
    for (const v1::Container& container : *containers)
      for (const v1::VolumeMount& mount : container.volumeMounts)
        if (!mount.subPath.empty() || !mount.subPathExpr.empty() || with_files.contains(mount.name)) ++out;
  return out;
}

// No ResourceQuota counts these budgets, so one namespace may take only three quarters of what the others
// leave.
std::optional<Rejection> over_budget(const std::string& resource, std::size_t PodRoom::*amount,
                                     std::size_t most, const PodRoom& room,
                                     const std::map<std::string, PodRoom>& others) {
  std::map<std::string_view, std::size_t> used;  // by namespace
  for (const auto& [uid, other] : others) used[other.ns] += other.*amount;
  const std::size_t own = std::exchange(used[room.ns], 0);
  std::size_t foreign = 0;
  // With small pods, which are exempt, a namespace can exceed its share.
  for (const auto& [ns, sum] : used) foreign += std::min(sum, most * 3 / 4);
  const std::size_t share = (most - std::min(most, foreign)) * 3 / 4;
  if (own + room.*amount <= share) return std::nullopt;
  return Rejection{"OutOf" + resource, "Node didn't have enough resource: " + resource +
                                           ", requested: " + std::to_string(room.*amount) +
                                           ", used by this namespace: " + std::to_string(own) +
                                           ", its share: " + std::to_string(share)};
}

// Each mount on the host slows down the start of every container, and the kernel allows 100,000 mounts. Pods
// with few mounts are exempt, so that large pods cannot keep them off the node.
std::optional<Rejection> too_many_mounts(const PodRoom& room, const std::map<std::string, PodRoom>& others) {
  constexpr std::size_t kFewMounts = 32, kMostMountsOfNode = 4'000;
  if (room.mounts <= kFewMounts) return std::nullopt;
  return over_budget("mounts", &PodRoom::mounts, kMostMountsOfNode, room, others);
}

}  // namespace

bool is_critical(const v1::Pod& pod) { return pod.spec.priority.value_or(0) >= kSystemCriticalPriority; }

std::size_t most_containers(std::int64_t memory_bytes) {
  constexpr std::int64_t kFewest = 400, kMemoryOfEach = 32 << 20;
  return static_cast<std::size_t>(std::max(kFewest, memory_bytes / kMemoryOfEach));
}

std::optional<Rejection> too_many_containers(const PodRoom& room, std::int64_t memory_bytes,
                                             const std::map<std::string, PodRoom>& others) {
  if (room.containers <= kFewContainers) return std::nullopt;
  return over_budget("containers", &PodRoom::containers, most_containers(memory_bytes), room, others);
}

PodRoom room_of(const v1::Pod& pod) {
  PodRoom out{api::pod_requests(pod.spec), api::host_ports(pod.spec)};
  if (!pod.spec.hostNetwork) out.forwarded_ports = out.ports.size();
  const auto& init = pod.spec.initContainers;
  out.containers = pod.spec.containers.size() + pod.spec.ephemeralContainers.size() +
                   static_cast<std::size_t>(std::count_if(init.begin(), init.end(), api::is_sidecar));
  out.mounts = mounts_of(pod);
  out.ns = pod.metadata.namespace_;
  return out;
}

std::optional<Rejection> why_rejected(const v1::Pod& pod, const v1::Node& node,
                                      const std::map<std::string, PodRoom>& others) {
  if (auto why = under_pressure(pod, node)) return why;
  if (auto why = wrong_system(pod, node)) return why;
  const PodRoom room = room_of(pod);
  api::Resources used;
  for (const auto& [uid, other] : others) used.add(other.requests);
  if (auto why = no_room(room.requests, api::parse_resources(node.status.allocatable), used)) return why;
  const auto affinity = pod.spec.affinity ? pod.spec.affinity->nodeAffinity : std::nullopt;
  if (!api::node_matches(pod.spec.nodeSelector, affinity, node.metadata.name, node.metadata.labels))
    return predicate_failed("NodeAffinity", "node(s) didn't match Pod's node affinity/selector");
  if (auto why = not_ipv4(room)) return why;
  if (auto why = too_many_ports(room, others)) return why;
  const std::int64_t memory = api::parse_resources(node.status.allocatable).memory_bytes;
  if (auto why = too_many_containers(room, memory, others)) return why;
  if (auto why = too_many_mounts(room, others)) return why;
  if (port_taken(room, others))
    return predicate_failed("NodePorts", "node(s) didn't have free ports for the requested pod ports");
  const auto& taints = node.spec.taints;
  const api::Tolerations tolerations(pod.spec.tolerations);
  if (!std::all_of(taints.begin(), taints.end(), [&](const v1::Taint& taint) {
        return taint.effect != "NoExecute" || tolerations.tolerate(taint);
      }))
    return predicate_failed("TaintToleration", "node(s) had taints that the pod didn't tolerate");
  return std::nullopt;
}

// Pods with hostNetwork are exempt, because they can bind any port, whether or not they list it. The protocol
// is ignored, because coxswain-dns also uses its port for UDP.
std::optional<Rejection> takes_daemon_port(const v1::Pod& pod, const std::set<std::uint16_t>& daemon_ports) {
  if (pod.spec.hostNetwork) return std::nullopt;
  for (const api::HostPort& port : api::host_ports(pod.spec)) {
    if (!daemon_ports.contains(static_cast<std::uint16_t>(port.port))) continue;
    return predicate_failed("NodePorts",
                            "host port " + std::to_string(port.port) +
                                " is reserved for the cluster's own daemons: choose another hostPort");
  }
  return std::nullopt;
}

std::optional<Rejection> sets_forbidden_sysctl(const v1::Pod& pod, const std::vector<std::string>& allowed) {
  static const std::vector<std::string> kSafe = {
      "kernel.shm_rmid_forced",           "net.ipv4.ip_local_port_range",
      "net.ipv4.ip_local_reserved_ports", "net.ipv4.ip_unprivileged_port_start",
      "net.ipv4.ping_group_range",        "net.ipv4.tcp_fin_timeout",
      "net.ipv4.tcp_keepalive_intvl",     "net.ipv4.tcp_keepalive_probes",
      "net.ipv4.tcp_keepalive_time",      "net.ipv4.tcp_rmem",
      "net.ipv4.tcp_syncookies",          "net.ipv4.tcp_wmem"};
  if (!pod.spec.securityContext) return std::nullopt;
  for (const auto& sysctl : pod.spec.securityContext->sysctls) {
    std::string name = sysctl.name;  // slashes may replace the dots: "net/ipv4/tcp_rmem"
    if (const auto first = name.find_first_of("./"); first != std::string::npos && name[first] == '/')
      for (char& c : name) c = c == '/' ? '.' : c == '.' ? '/' : c;
    const auto matches = [&](const std::string& pattern) {
      return pattern.ends_with('*') ? name.starts_with(pattern.substr(0, pattern.size() - 1))
                                    : name == pattern;
    };
    const bool of_network = name.starts_with("net.");
    const char* why = nullptr;
    if (std::none_of(kSafe.begin(), kSafe.end(), matches) &&
        std::none_of(allowed.begin(), allowed.end(), matches))
      why = "not allowlisted";
    else if (of_network && pod.spec.hostNetwork)
      why = "not allowed with host net enabled";
    else if (!of_network && pod.spec.hostIPC)
      why = "not allowed with host ipc enabled";
    if (why != nullptr)
      return Rejection{"SysctlForbidden", "forbidden sysctl: \"" + sysctl.name + "\" " + why};
  }
  return std::nullopt;
}

std::optional<Rejection> lacks_app_armor(const v1::Pod& pod, bool node_has_it) {
  const auto needs = [](const auto& context) {
    return context && context->appArmorProfile && context->appArmorProfile->type != "Unconfined";
  };
  bool needed = needs(pod.spec.securityContext);
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& container : *list) needed = needed || needs(container.securityContext);
  if (node_has_it || !needed) return std::nullopt;
  return Rejection{"AppArmor", kNoAppArmor};
}

std::string lost_host_port(const v1::Pod& pod,
                           const std::vector<std::shared_ptr<const v1::Service>>& services) {
  std::set<std::pair<std::string, std::int32_t>> wanted;
  for (const api::HostPort& port : api::host_ports(pod.spec)) wanted.emplace(port.protocol, port.port);
  if (wanted.empty()) return {};
  for (const auto& service : services) {
    if (service->spec.type == "ExternalName") continue;  // its node ports are neither allocated nor routed
    for (const auto& port : service->spec.ports) {
      if (port.nodePort == 0 || !wanted.contains({port.protocol, port.nodePort})) continue;
      return "host port " + std::to_string(port.nodePort) +
             " is the node port of a Service, which gets its traffic: choose a hostPort that is not a node "
             "port";
    }
  }
  return {};
}

}  // namespace coxswain::kubelet
