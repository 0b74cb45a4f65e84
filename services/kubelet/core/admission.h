// Whether a new pod may run on this node. The rules, their order, reasons and messages are those of
// Kubernetes' kubelet; but this kubelet does not preempt other pods for critical ones. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libs/api/rules/host_ports.h"
#include "libs/api/rules/resources.h"
#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

// Whether the pod has one of the system-critical priority classes.
bool is_critical(const v1::Pod& pod);

struct Rejection {
  std::string reason;   // "OutOfcpu"
  std::string message;  // the event's message; the pod's status adds a prefix about the rejection
};

// A runtime may start processes for each host port.
inline constexpr std::size_t kMostHostPorts = 64;  // the limit per pod
inline constexpr std::size_t kMostHostPortsOfNode = 256;

// The runtime needs 3 MiB and 11 threads for each running container, which are charged to no pod. So a node
// has a limit on containers. A pod with at most this many containers is exempt from the limit.
inline constexpr std::size_t kFewContainers = 4;
std::size_t most_containers(std::int64_t memory_bytes);

// The resources that a pod reserves on its node.
struct PodRoom {
  api::Resources requests;
  std::vector<api::HostPort> ports;
  std::size_t forwarded_ports = 0;  // host ports that the runtime must forward
  std::size_t containers = 0;       // containers that run at the same time
  std::size_t mounts = 0;           // host mounts for the pod's volumes
  std::string ns;
};
PodRoom room_of(const v1::Pod& pod);
std::optional<Rejection> too_many_containers(const PodRoom& room, std::int64_t memory_bytes,
                                             const std::map<std::string, PodRoom>& others);

// `others`: the pods that have reserved resources on the node, by uid. nullopt: the pod may run.
std::optional<Rejection> why_rejected(const v1::Pod& pod, const v1::Node& node,
                                      const std::map<std::string, PodRoom>& others);

// Rejects a pod whose host port is a port of the node's own daemons. The pod could take that port while a
// daemon restarts.
std::optional<Rejection> takes_daemon_port(const v1::Pod& pod, const std::set<std::uint16_t>& daemon_ports);

// Rejects a pod that sets a sysctl which can harm other pods. `allowed`: further names like "kernel.msgmax"
// or "net.*" that are allowed.
std::optional<Rejection> sets_forbidden_sysctl(const v1::Pod& pod, const std::vector<std::string>& allowed);

// Rejects a pod with AppArmor profiles on a node that cannot apply them.
std::optional<Rejection> lacks_app_armor(const v1::Pod& pod, bool node_has_it);

// Returns a warning if a host port of the pod is also a Service's node port, so that the Service gets its
// traffic. Otherwise returns "".
std::string lost_host_port(const v1::Pod& pod,
                           const std::vector<std::shared_ptr<const v1::Service>>& services);

}  // namespace coxswain::kubelet
