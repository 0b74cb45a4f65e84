// The packet filter around the pod bridge, in an nftables table of our own (ip coxswain-kubelet).
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "libs/common/base/result.h"
#include "libs/netfilter/nftables.h"

namespace coxswain::kubelet {

inline constexpr const char* kBridge = "cox0";

// "10.244.3.0/24" -> "10.244.3.1". Returns nullopt unless `cidr` is an IPv4 range large enough for a pod.
std::optional<std::string> first_address(const std::string& cidr);

// A port of the node that routes to a PodPort.
struct HostPort {
  netfilter::Address address = 0;  // 0: all addresses of the node
  std::uint8_t protocol = 0;
  std::uint16_t port = 0;
  auto operator<=>(const HostPort&) const = default;
};
struct PodPort {
  netfilter::Address address = 0;
  std::uint16_t port = 0;
  bool operator==(const PodPort&) const = default;
};
using HostPorts = std::map<HostPort, PodPort>;

struct ForwardingOptions {
  netfilter::Range pods, cluster;        // addresses of this node's pods, and of all pods
  std::set<std::uint16_t> daemon_ports;  // the TCP ports of the cluster's daemons
  // Limits per pod: new connections per second (with a burst of ten times as many), and open connections. 0:
  // no limit, for kernels that do not support it. They apply once to the TCP connections that the pod opens,
  // and once to its other flows.
  std::uint32_t new_connections = 0, open_connections = 0;
  // The host ports of this node's pods. A container runtime may forward their connections through a helper
  // process, which takes memory and a port of the node for each client.
  HostPorts host_ports{};
  // The limit on new flows per second from all other machines, for a protocol that slow_down() has limited.
  // One sender may use half of it.
  std::uint32_t new_from_outside = 0;
};
netfilter::Transaction forwarding_rules(const ForwardingOptions& options);  // pure
netfilter::Transaction slow_down_rules(std::uint8_t protocol);  // pure; the limit lasts ten minutes

std::uint32_t conntrack_size();  // the capacity of the conntrack table

// Masquerades traffic from pods to the outside, but not to other pods and nodes. No pod can fill the
// conntrack table, and local daemons need no entry in it to reach each other. Not thread-safe.
class Forwarding {
 public:
  static Result<Forwarding> set_up(const std::string& pod_cidr, const std::string& cluster_cidr,
                                   const std::set<std::uint16_t>& daemon_ports);
  // Restores the rules when another program removed them (`nft flush ruleset`, a restarted dockerd). Call it
  // every few seconds; it costs next to nothing while nothing changes. Returns true if the rules were
  // missing.
  Result<bool> keep();
  Result<void> set_host_ports(const HostPorts& ports);  // replaces the whole set
  // Limits new flows of this protocol from other machines to a rate at which keep_room() can remove them.
  Result<void> slow_down(std::uint8_t protocol);

 private:
  Forwarding(netfilter::Table table, ForwardingOptions options)
      : table_(std::move(table)), options_(std::move(options)) {}

  netfilter::Table table_;
  ForwardingOptions options_;
};

// Lets packets leave the bridge by the port they came from. Where bridged traffic passes the packet
// filter (br_netfilter), a pod that reaches itself through a Service needs it. Best effort, idempotent.
void allow_hairpin(const std::string& bridge);

// Makes packets between two pods of this node pass the packet rules, too. A pod replies directly to the
// clients of its Service, and only these rules rewrite the reply's source to the Service's address. Best
// effort, idempotent.
void filter_bridge(const std::string& bridge);

}  // namespace coxswain::kubelet
