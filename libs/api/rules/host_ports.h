// The host ports of pods. Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "api/types/core_v1.h"

namespace coxswain::api {

// It is below 1024, so that no user of a node can take it while coxswain-dns restarts.
inline constexpr std::uint16_t kDnsPort = 653;

// The ports of the cluster's own daemons: coxswain-dns, etcd, the api-servers' peer ports (2380 and up if
// several share a machine) and client port, the kubelet, and the health endpoints. Pods may not use them as
// host ports, and Services may not use them on an external address.
inline const std::set<std::uint16_t> kDaemonPorts{kDnsPort, 2379,  2380,  2381,  2382,  2383,  2384,  6443,
                                                  10248,    10250, 10253, 10254, 10256, 10257, 10258, 10259};

struct HostPort {
  std::string ip;  // "0.0.0.0" means all addresses
  std::string protocol;
  std::int32_t port = 0;
};

// The host ports of containers and sidecars, which run as long as the Pod.
std::vector<HostPort> host_ports(const core::v1::PodSpec& spec);

// The loadBalancerClass of the built-in provider, whose load balancers are ports of the nodes.
inline constexpr const char* kNodesBalancerClass = "coxswain.io/nodes";

}  // namespace coxswain::api
