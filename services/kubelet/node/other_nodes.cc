#include "services/kubelet/node/other_nodes.h"

#include "libs/common/json/members.h"

namespace coxswain::kubelet {

using netfilter::Range;

namespace {

bool overlap(const Range& a, const Range& b) { return a.contains(b.network) || b.contains(a.network); }

// Packets for 127.0.0.1 would come back to this node again and again: a kubelet without --node-ip says that
// it is there. An address in the cluster's range would lead them to a pod.
bool is_machine(netfilter::Address address, const Range& cluster) {
  return !Range::parse("127.0.0.0/8").contains(address) && !cluster.contains(address);
}

}  // namespace

void from_json(const json::Value& value, NodePlace& node) {
  node.metadata.name = value.get_string_path({"metadata", "name"});
  node.metadata.resourceVersion = value.get_string_path({"metadata", "resourceVersion"});
  node.pod_cidr = value.get_string_path({"spec", "podCIDR"});
  for (const json::Value& entry : json::list_at_path(value, {"status", "addresses"}))
    if (node.address.empty() && entry.get_string("type") == "InternalIP")
      node.address = entry.get_string("address");
}

std::set<Route> routes_from(const std::string& node_name, const std::string& cluster_cidr,
                            const std::vector<std::shared_ptr<const NodePlace>>& nodes) {
  const Range cluster = Range::parse(cluster_cidr);
  Range own{};
  for (const auto& node : nodes)
    if (node->metadata.name == node_name) own = Range::parse(node->pod_cidr);
  std::set<Route> out;
  if (own.length == 0) return out;
  for (const auto& node : nodes) {
    const Range pods = Range::parse(node->pod_cidr);
    const auto machine = parse_ipv4(node->address);
    if (node->metadata.name != node_name && machine && is_machine(*machine, cluster) &&
        pods.length > cluster.length && cluster.contains(pods.network) && !overlap(pods, own))
      out.insert({pods, *machine});
  }
  // Two nodes cannot have the same range: the first one keeps it. A range is sorted after those that contain
  // it.
  Range last{};
  std::erase_if(out, [&](const Route& route) {
    if (overlap(last, route.pods)) return true;
    last = route.pods;
    return false;
  });
  return out;
}

}  // namespace coxswain::kubelet
