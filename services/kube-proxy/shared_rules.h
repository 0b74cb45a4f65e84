// The sets, maps and chains that all Services share. They direct a packet to the chains of its Service, which
// ruleset.cc writes.
#pragma once

#include <array>
#include <string>

#include "services/kube-proxy/ruleset.h"

namespace coxswain::proxy {

// The mark of packets that get this node's address as their source.
inline constexpr std::uint32_t kMasquerade = 0x4000;

// The sets and maps that Services share. Rows refer to them by these numbers.
enum Table : char {
  kClusterIps,
  kServices,          // ClusterIPs with endpoints
  kExternalServices,  // external IPs with endpoints
  kNodePorts,
  kUnservedServices,  // verdicts for new connections that got no endpoint
  kUnservedExternal,
  kUnservedNodePorts,
  kNeighbours,      // pods of this node that may reach themselves
  kTakenNodePorts,  // the node ports of all Services
  kNodes,           // addresses of nodes
  kBalancers,       // addresses of load balancers
  kUnservedBalancers,
  kAllowedSources,  // load balancer source ranges: the Service's ClusterIP, a network, and its mask
};
extern const std::array<netfilter::AddSet, 13> kTables;

extern const netfilter::Rule kLoadSource, kLoadDestination;
netfilter::Rule go_to(const std::string& chain);
netfilter::Rule jump(const std::string& chain);

// Adds the shared sets, maps and chains to an empty nftables table.
void add_shared_rules(const ProxySettings& around, netfilter::Transaction& out);
// Fills the chains that decide which clients may reach pods and ClusterIPs.
void add_clients(const ProxySettings& around, netfilter::Transaction& out);
// Fills the chain that drops new flows whose source is a forged address of a Docker network.
void drop_forged_containers(const ProxySettings& around, netfilter::Transaction& out);

}  // namespace coxswain::proxy
