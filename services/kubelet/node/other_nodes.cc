#include "services/kubelet/node/other_nodes.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <tuple>
#include <utility>

#include "libs/common/json/members.h"

namespace coxswain::kubelet {

using netfilter::Range;

namespace {

bool overlap(const Range& a, const Range& b) { return a.contains(b.network) || b.contains(a.network); }

// A kubelet without --node-ip reports 127.0.0.1, and packets routed there would loop on this node. An address
// in the cluster's range would route them to a pod.
bool is_machine(netfilter::Address address, const Range& cluster) {
  return !Range::parse("127.0.0.0/8").contains(address) && !cluster.contains(address);
}

// A node with a gateway shares a network only with that gateway, and with the other nodes behind it.
const std::string& next_hop(const NodePlace& from, const NodePlace& to) {
  if (to.gateway == from.gateway || to.gateway == from.address) return to.address;
  return from.gateway.empty() ? to.gateway : from.gateway;
}

struct Claim {
  bool is_unusual = false;  // the size or notation differs from the controller-manager's ranges
  const NodePlace* node = nullptr;
  Route route;
  auto rank() const { return std::tie(is_unusual, node->created, node->metadata.name); }
};

std::set<Route> without_overlaps(std::vector<Claim> claims) {
  std::sort(claims.begin(), claims.end(), [](const Claim& a, const Claim& b) { return a.rank() < b.rank(); });
  std::map<netfilter::Address, Range> taken;  // by their first address
  std::set<Route> out;
  for (const Claim& claim : claims) {
    const Range& pods = claim.route.pods;
    const auto next = taken.lower_bound(pods.network);
    if ((next != taken.end() && overlap(next->second, pods)) ||
        (next != taken.begin() && overlap(std::prev(next)->second, pods)))
      continue;
    taken.emplace(pods.network, pods);
    out.insert(claim.route);
  }
  return out;
}

}  // namespace

void from_json(const json::Value& value, NodePlace& node) {
  node.metadata.name = value.get_string_path({"metadata", "name"});
  node.metadata.resourceVersion = value.get_string_path({"metadata", "resourceVersion"});
  node.created = value.get_string_path({"metadata", "creationTimestamp"});
  node.pod_cidr = value.get_string_path({"spec", "podCIDR"});
  const std::string gateway = value.get_string_path({"metadata", "annotations", "coxswain.io/gateway"});
  if (parse_ipv4(gateway)) node.gateway = gateway;
  for (const json::Value& entry : json::list_at_path(value, {"status", "addresses"}))
    if (node.address.empty() && entry.get_string("type") == "InternalIP")
      node.address = entry.get_string("address");
}

std::set<Route> routes_from(const std::string& node_name, const std::string& cluster_cidr,
                            const std::vector<std::shared_ptr<const NodePlace>>& nodes) {
  const Range cluster = Range::parse(cluster_cidr);
  const auto self =
      std::ranges::find_if(nodes, [&](const auto& node) { return node->metadata.name == node_name; });
  const Range own = self == nodes.end() ? Range{} : Range::parse((*self)->pod_cidr);
  if (own.length == 0) return {};
  std::vector<Claim> claims;
  for (const auto& node : nodes) {
    const Range pods = Range::parse(node->pod_cidr);
    const bool is_unusual = node->pod_cidr != ipv4_text(pods.network) + "/" + std::to_string(own.length);
    const auto machine = parse_ipv4(next_hop(**self, *node));
    if (node->metadata.name != node_name && machine && is_machine(*machine, cluster) &&
        pods.length > cluster.length && cluster.contains(pods.network) && !overlap(pods, own))
      claims.push_back({is_unusual, node.get(), {pods, *machine}});
  }
  return without_overlaps(std::move(claims));
}

}  // namespace coxswain::kubelet
