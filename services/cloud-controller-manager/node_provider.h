// The provider for clusters without a cloud. A load balancer is a set of ports on the addresses of the nodes,
// and kube-proxy routes them. So all Services share the ports with each other and with the machines. The
// status of a Service lists its ports, and no other Service gets them while they are listed (decision 0032).
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <vector>

#include "libs/api/rules/host_ports.h"
#include "libs/netfilter/listeners.h"
#include "services/cloud-controller-manager/provider.h"

namespace coxswain::cloud {

struct PortRules {
  std::set<std::uint16_t> reserved = api::kDaemonPorts;  // in addition to the SSH port
  std::int64_t first_node_port = 30000, last_node_port = 32767;
  // The api-server refuses a status with an address in this range. A node that claims such an address must
  // not block the addresses of all other nodes.
  Ipv4Range cluster_ips = Ipv4Range::parse("10.96.0.0/16");
};

// The listening sockets of this machine.
struct Listeners {
  std::set<netfilter::Listener> all;        // no load balancer gets these ports
  std::set<netfilter::Listener> of_system;  // a load balancer loses these ports
};

// Pure. `own` are the addresses of the nodes of this machine.
std::vector<BalancerAssignment> share_ports(const Cluster& cluster, const PortRules& rules,
                                            const Listeners& listeners, const std::set<Ipv4Address>& own);

std::unique_ptr<Provider> make_node_provider(PortRules rules);

}  // namespace coxswain::cloud
