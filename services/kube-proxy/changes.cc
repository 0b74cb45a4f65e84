#include "services/kube-proxy/changes.h"

#include <algorithm>
#include <bit>
#include <string_view>

#include "libs/api/rules/service_cidr.h"
#include "libs/api/rules/service_of.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/own_addresses.h"
#include "libs/common/json/json.h"
#include "libs/common/json/members.h"

namespace coxswain::proxy {

using api::service_of;

namespace {

// Returns an empty list if the addresses cannot be read.
std::vector<InterfaceAddress> own_ipv4_addresses() {
  Result<std::vector<InterfaceAddress>> all = own_addresses();
  if (!all.ok()) return {};
  std::erase_if(*all, [](const InterfaceAddress& each) { return !each.ipv6.empty(); });
  return std::move(*all);
}

std::vector<DockerNetwork> docker_networks(const std::vector<InterfaceAddress>& addresses) {
  std::vector<DockerNetwork> out;
  for (const InterfaceAddress& own : addresses)
    if (is_docker_bridge(own.interface) && own.ipv4_mask != 0)
      out.push_back({{own.ipv4 & own.ipv4_mask, std::popcount(own.ipv4_mask)}, own.interface});
  std::sort(out.begin(), out.end(),
            [](const auto& a, const auto& b) { return a.addresses.network < b.addresses.network; });
  return out;
}

// An index of the Services that may have an address of this machine.
std::vector<std::string> has_outside_address(const api::RoutedService& service) {
  if (service.spec.externalIPs.empty() && service.spec.type != "LoadBalancer") return {};
  return {"yes"};
}

std::vector<std::shared_ptr<const api::discovery::v1::EndpointSlice>> slices_of(
    const client::Lister<api::RoutedSlice>& slices, const std::string& service) {
  const auto found =
      slices.by_index([](const api::RoutedSlice& slice) { return service_of(slice); }, service);
  return {found.begin(), found.end()};
}

}  // namespace

// A node as the informer keeps it: its addresses, its zone, and the range of its pods.
struct NodeView : client::NodeKind {
  struct Metadata {
    std::string namespace_, name, resourceVersion;
  } metadata;
  std::vector<Address> addresses;
  std::string zone{};
  Range pods{};  // the node's pod CIDR; its length is 0 until it is allocated
};

void from_json(const json::Value& value, NodeView& node) {
  constexpr std::size_t kMostAddresses = 64;
  node.metadata.name = value.get_string_path({"metadata", "name"});
  node.metadata.resourceVersion = value.get_string_path({"metadata", "resourceVersion"});
  node.zone = value.get_string_path({"metadata", "labels", "topology.kubernetes.io/zone"});
  node.pods = Range::parse(value.get_string_path({"spec", "podCIDR"}));
  for (const json::Value& entry : json::list_at_path(value, {"status", "addresses"})) {
    if (const auto address = parse_ipv4(entry.get_string("address"))) node.addresses.push_back(*address);
    // A node could report thousands of addresses, which would slow every change of the rules on all nodes.
    if (node.addresses.size() == kMostAddresses) break;
  }
}

struct ServiceCidrView : api::ServiceCidrKind {
  NodeView::Metadata metadata;
  Range range;
};

void from_json(const json::Value& value, ServiceCidrView& cidr) {
  cidr.metadata.name = value.get_string_path({"metadata", "name"});
  cidr.metadata.resourceVersion = value.get_string_path({"metadata", "resourceVersion"});
  cidr.range = api::usable_range_of(value);
}

std::optional<std::vector<Range>> client_networks(const std::vector<std::string>& networks) {
  // "none" becomes the loopback range, which matches no packet from another machine.
  if (networks == std::vector<std::string>{"none"}) return std::vector{Range::parse("127.0.0.0/8")};
  std::vector<Range> out;
  for (const std::string& network : networks) {
    if (network == "0.0.0.0/0") {  // a single Range cannot express this network
      for (const char* half : {"0.0.0.0/1", "128.0.0.0/1"}) out.push_back(Range::parse(half));
    } else {
      out.push_back(Range::parse(network));
    }
    if (out.back().length == 0) return std::nullopt;
  }
  return out;
}

ClusterChanges::ClusterChanges(const ClusterOptions& options, client::InformerSet& informers)
    : options_(options),
      nodes_(informers.get<NodeView>()),
      services_(informers.get<api::RoutedService>()),
      slices_(informers.get<api::RoutedSlice>()),
      cidrs_(informers.get<ServiceCidrView>()) {}

void ClusterChanges::watch(const std::function<void()>& notify) {
  // The pods of a new node count as external clients until the rules include that node.
  nodes_.add_handler([this, notify](const auto& change) {
    const bool same = change.old_object && change.old_object->addresses == change.object->addresses &&
                      change.old_object->pods == change.object->pods &&
                      (change.old_object->zone == change.object->zone ||
                       change.object->metadata.name != options_.node_name);
    if (!same) notify();
  });
  cidrs_.add_handler([notify](const auto&) { notify(); });
  services_.add_handler([this, notify](const auto& change) {
    add(change.object->metadata.namespace_ + "/" + change.object->metadata.name);
    notify();
  });
  slices_.add_handler([this, notify](const auto& change) {
    for (const auto& name : service_of(*change.object)) add(name);
    if (change.old_object) {
      for (const auto& name : service_of(*change.old_object)) add(name);
    }
    notify();
  });
}

std::vector<ServiceInput> ClusterChanges::take() {
  std::set<std::string> names;
  {
    const std::lock_guard lock(mutex_);
    names.swap(names_);
  }
  std::vector<ServiceInput> out;
  for (const std::string& name : names)
    out.push_back({name, services_.lister().get(name), slices_of(slices_.lister(), name)});
  return out;
}

ProxySettings ClusterChanges::settings() const {
  ProxySettings out{options_.node_name,
                    Range::parse(options_.cluster_cidr),
                    Range::parse(options_.service_range),
                    {},
                    {options_.reserved_ports.begin(), options_.reserved_ports.end()},
                    {}};
  out.clients = *client_networks(options_.client_cidrs);
  const std::vector<InterfaceAddress> own = own_ipv4_addresses();
  out.containers = docker_networks(own);
  for (const InterfaceAddress& each : own) out.own.insert(each.ipv4);
  out.nodes = out.own;
  if (!services_.lister().by_index(has_outside_address, "yes").empty())
    out.listeners = netfilter::read_listeners(netfilter::Owners::kSystem);
  const auto nodes = nodes_.lister().list();
  for (const auto& node : nodes) add_node(node->metadata.name, node->addresses, out);
  if (const auto self = nodes_.lister().get(options_.node_name)) out.zone = self->zone;
  // In a single-node cluster, only this node's pod CIDR is trusted: any other source in the cluster CIDR is
  // forged.
  if (nodes.size() == 1 && nodes[0]->metadata.name == options_.node_name && nodes[0]->pods.length != 0)
    out.pods = nodes[0]->pods;
  for (const Address address : out.nodes) out.machines.emplace(address, kSshPort);
  // This Service's ClusterIP comes from the api-server's Service CIDR. If kube-proxy's configured range does
  // not contain it, that range is wrong, and using it would drop traffic to unrelated machines.
  const auto kubernetes = services_.lister().get("default/kubernetes");
  if (!kubernetes || !out.services.contains(parse_ipv4(kubernetes->spec.clusterIP).value_or(0)))
    out.services = {};
  for (const auto& cidr : cidrs_.lister().list()) {
    if (cidr->metadata.name != api::kDefaultServiceCidr) out.more_services.push_back(cidr->range);
  }
  add_api_servers(slices_of(slices_.lister(), "default/kubernetes"), out);
  return out;
}

void ClusterChanges::add(const std::string& name) {
  const std::lock_guard lock(mutex_);
  names_.insert(name);
}

}  // namespace coxswain::proxy
