// Plans where the traffic of a Service goes on one node, from the Service and its EndpointSlices. Pure.
//
// Behaviour follows Kubernetes' Service documentation, KEP-1669 (terminating endpoints) and KEP-2086
// (internalTrafficPolicy): traffic goes to ready endpoints; if there are none, to those that terminate but
// still serve.
//
// Users write Services, Endpoints and EndpointSlices, so nothing in them is trusted: every address, port and
// protocol is parsed by its type, and unusable values are left out and reported. The size of a plan is linear
// in the size of its input.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "api/types/core_v1.h"
#include "api/types/discovery_v1.h"
#include "libs/api/rules/host_ports.h"
#include "libs/netfilter/address.h"
#include "libs/netfilter/listeners.h"

namespace coxswain::proxy {

using ServicePtr = std::shared_ptr<const api::core::v1::Service>;
using EndpointSlicePtr = std::shared_ptr<const api::discovery::v1::EndpointSlice>;

using netfilter::Address;
using netfilter::Range;

// No Service may use the daemons' ports on an external address, whether or not that address is a node's. An
// api-server that is down is listed nowhere in the cluster, but must reach its peers when it restarts. Other
// ports are allowed, even on nodes' addresses: many clusters without a load balancer serve 80 and 443 there.
using api::kDaemonPorts;

inline constexpr std::uint16_t kSshPort = 22;  // administrators need SSH for repairs

struct DockerNetwork {
  Range addresses;
  std::string bridge;
  bool operator==(const DockerNetwork&) const = default;
};

// The settings that all Services share.
struct ProxySettings {
  std::string node_name;
  Range pods;
  Range services;  // the Service CIDR
  // Addresses and ports that no Service may take: those of the api-servers, and SSH of all known machines.
  std::set<std::pair<Address, std::uint16_t>> machines;
  std::set<std::uint16_t> reserved_ports = kDaemonPorts;
  std::set<Address> nodes;  // the addresses of all nodes
  // Networks outside of the cluster whose machines may connect to pods and ClusterIPs without a node port. If
  // the list is empty, any machine with a route may connect, as in most Kubernetes clusters.
  std::vector<Range> clients{};
  // Docker's other networks on this machine. Their containers may connect to pods, too. No Service routes to
  // them, because Docker would treat that traffic as traffic to a published port.
  std::vector<DockerNetwork> containers{};
  std::set<Address> own{};                    // the addresses of this machine's network cards
  std::set<netfilter::Listener> listeners{};  // host sockets, whose traffic no Service may capture
  std::vector<Range> more_services{};         // the ranges of further ServiceCIDRs
  std::string zone{};                         // the zone of this node, or ""
  bool operator==(const ProxySettings&) const = default;
};

// Adds the addresses that a Node reports. This machine's own Node is ignored, because it may still list an
// address from a network that the machine has left. The caller reads the local addresses from the network
// cards.
void add_node(std::string_view name, const std::vector<Address>& addresses, ProxySettings& out);

// Adds the addresses of the api-servers, from the slices of the Service `kubernetes`. It trusts only slices
// whose names are reserved for api-servers: any other slice could claim the address of another Service.
void add_api_servers(const std::vector<EndpointSlicePtr>& slices, ProxySettings& out);

struct Choice {
  std::size_t list = 0;    // an index into ServicePlan::lists
  std::uint16_t port = 0;  // the target port of the endpoints in that list
  bool operator==(const Choice&) const = default;
};

struct PortPlan {
  std::uint8_t protocol = 0;
  std::uint16_t port = 0;
  std::uint16_t node_port = 0;   // 0: none
  std::vector<Choice> anywhere;  // all endpoints to use, or those that hints prefer
  std::vector<Choice> here;      // the endpoints on this node
  // The addresses of the load balancer. `balancer_nodes` are addresses of other nodes; those nodes route the
  // traffic, because they know their own listening processes and endpoints.
  std::vector<Address> balancer_ips{}, balancer_nodes{};
  std::set<std::uint16_t> udp_targets{};  // the target ports in all slices; empty for other protocols
  bool operator==(const PortPlan&) const = default;
};

struct ServicePlan {
  std::string name;             // "namespace/name"
  std::int64_t created_ms = 0;  // if two Services want the same external address, the older one gets it
  Address cluster_ip = 0;
  std::vector<Address> external_ips;
  std::optional<std::vector<Range>> sources;  // the allowed source ranges; nullopt allows all clients
  std::uint16_t health_port = 0;              // healthCheckNodePort; 0: none
  std::size_t ready_here = 0;                 // the ready endpoints on this node, which that port reports
  bool internal_local = false;                // internalTrafficPolicy: Local
  bool external_local = false;
  std::uint32_t affinity_s = 0;  // 0: no session affinity
  // Endpoints whose slices have the same ports are in one list, which all ports share. So a Service with 400
  // ports and 1,000 endpoints needs 1,400 entries, not 400,000.
  std::vector<std::vector<Address>> lists;
  std::vector<Address> neighbours;  // endpoints on this node: they may reach themselves through the Service
  // Endpoints that may get no new clients, but keep their UDP flows: those that terminate but still serve,
  // and those with hints. Sorted.
  std::vector<Address> keep_flows;
  std::vector<PortPlan> ports;
  std::vector<std::string> left_out;  // a few messages about what was skipped, and why
  bool operator==(const ServicePlan&) const = default;
};

// A Service without ClusterIP (headless, ExternalName) gets a plan without ports.
ServicePlan plan_service(const api::core::v1::Service& service, const std::vector<EndpointSlicePtr>& slices,
                         const ProxySettings& settings);

}  // namespace coxswain::proxy
