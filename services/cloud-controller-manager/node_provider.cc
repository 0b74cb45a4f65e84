#include "services/cloud-controller-manager/node_provider.h"

#include <netinet/in.h>

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "libs/api/rules/host_ports.h"

namespace coxswain::cloud {
namespace {

constexpr const char* kClass = api::kNodesBalancerClass;
constexpr int kSshPort = 22;
// A Service's status lists each port for each address, so the numbers of ports and addresses are limited.
constexpr std::size_t kMostPorts = 100, kMostAddresses = 32;

using Port = std::pair<std::string, int>;  // protocol and number

std::set<Port> wanted_ports(const Service& service) {
  std::set<Port> out;
  for (const auto& port : service.spec.ports) out.emplace(port.protocol, port.port);
  return out;
}

std::set<Port> held_ports(const Service& service) {
  std::set<Port> out;
  for (const LoadBalancerIngress& address : service.status.loadBalancer.ingress) {
    for (const auto& port : address.ports) out.emplace(port.protocol, port.port);
  }
  return out;
}

// Returns the node addresses that clients should use. It falls back to less suitable nodes, because a Service
// without an address would lose its ports. If there are too many nodes, the oldest are used, so that new
// nodes cannot displace them. `nodes` is sorted oldest first.
std::set<Ipv4Address> addresses_for(const Wish& wish, const std::vector<Node>& nodes,
                                    const PortRules& rules) {
  const std::string& chosen = wish.service->spec.loadBalancerIP;
  const std::optional<Ipv4Address> chosen_address = parse_ipv4(chosen);
  std::set<Ipv4Address> serving, ready, all;
  for (const Node& node : nodes) {
    if (rules.cluster_ips.contains(node.address)) continue;
    if (!chosen.empty() && chosen_address != node.address) continue;
    const auto add_to = [&](std::set<Ipv4Address>& addresses) {
      if (addresses.size() < kMostAddresses) addresses.insert(node.address);
    };
    add_to(all);
    if (node.balances) add_to(ready);
    if (node.balances && wish.nodes_with_endpoints.contains(node.name)) add_to(serving);
  }
  return !serving.empty() ? serving : !ready.empty() ? ready : all;
}

class PortSharing {
 public:
  PortSharing(const Cluster& cluster, const PortRules& rules, const Listeners& listeners,
              const std::set<Ipv4Address>& own)
      : cluster_(cluster), rules_(rules), listeners_(listeners), own_(own), oldest_first_(cluster.nodes) {
    std::ranges::sort(oldest_first_, {},
                      [](const Node& node) { return std::tie(node.created_ms, node.address); });
    std::set<std::string> nodes;
    for (const Node& node : cluster.nodes) nodes.insert(ipv4_text(node.address));
    const auto is_node = [&](const std::string& ip) { return nodes.contains(ip); };
    // A port that a status lists at a node's address takes precedence over the same port at any other
    // address. Our own Services come first, because a node can claim the address of another provider.
    std::vector<ServicePtr> own_first = cluster.outward;
    std::ranges::stable_partition(own_first, [](const ServicePtr& service) {
      return service->spec.loadBalancerClass.value_or(kClass) == kClass;
    });
    for (const ServicePtr& service : own_first) {
      for (const LoadBalancerIngress& address : service->status.loadBalancer.ingress) {
        if (!is_node(address.ip)) continue;
        for (const auto& port : address.ports)
          holders_.try_emplace({port.protocol, port.port}, service.get());
      }
    }
    // Age decides only among Services that do not have the port yet. Otherwise the owner of an old Service
    // could take any port by adding it to the spec. kube-proxy follows the status, so a port is held until it
    // is removed from the status, even if the Service no longer wants it or is being deleted.
    for (const ServicePtr& service : cluster.outward) {
      if (service->spec.loadBalancerClass.value_or(kClass) != kClass &&
          std::ranges::none_of(service->status.loadBalancer.ingress, is_node, &LoadBalancerIngress::ip))
        continue;
      for (const Port& port : held_ports(*service)) holders_.try_emplace(port, service.get());
    }
    for (const ServicePtr& service : cluster.outward) {
      if (std::ranges::none_of(service->spec.externalIPs, is_node)) continue;
      for (const Port& port : wanted_ports(*service)) holders_.try_emplace(port, service.get());
    }
  }

  // A new Service gets all of its ports or none. A Service that already has ports keeps as many as it can.
  BalancerAssignment grant(const Wish& wish) {
    const Service& service = *wish.service;
    const std::set<Ipv4Address> addresses = addresses_for(wish, oldest_first_, rules_);
    if (addresses.empty() && service.spec.loadBalancerIP.empty())
      return {{}, "no node has an IPv4 address yet: see kubectl get nodes -o wide"};
    if (addresses.empty())
      return {{}, "spec.loadBalancerIP is not the address of a node: remove it, or use a node's address"};
    if (service.spec.ports.size() > kMostPorts)
      return {{},
              "a load balancer can have at most " + std::to_string(kMostPorts) + " ports: split the Service"};
    BalancerAssignment out;
    std::vector<api::core::v1::PortStatus> ports;
    for (const Port& port : wanted_ports(service)) {
      const std::string why = refusal(service, port);
      if (why.empty())
        ports.push_back({port.second, port.first, std::nullopt});
      else if (out.problem.empty())
        out.problem = "port " + std::to_string(port.second) + "/" + port.first + " of the nodes " + why;
    }
    if (ports.empty() || (!out.problem.empty() && held_ports(service).empty())) return out;
    for (const auto& port : ports) holders_.try_emplace({port.protocol, port.port}, &service);
    // With ipMode "Proxy", kube-proxy on other nodes does not intercept traffic to the address. This matters
    // because a node may have claimed the address falsely.
    for (const Ipv4Address address : addresses)
      out.addresses.push_back({ipv4_text(address), "", "Proxy", ports});
    return out;
  }

 private:
  std::string refusal(const Service& service, const Port& port) const {
    const auto& [protocol, number] = port;
    const std::string choose = ": choose another port in spec.ports";
    if (number == kSshPort || rules_.reserved.contains(static_cast<std::uint16_t>(number)))
      return "is reserved for the cluster's own machines" + choose;
    if (number >= rules_.first_node_port && number <= rules_.last_node_port)
      return "is in the range of node ports" + choose;
    if (protocol == "TCP" && cluster_.ingress_ports.contains(number))
      return "serves the Ingresses: create an Ingress for this Service, or choose another port in spec.ports";
    const std::uint8_t code = protocol == "TCP"   ? IPPROTO_TCP
                              : protocol == "UDP" ? IPPROTO_UDP
                                                  : IPPROTO_SCTP;
    const auto holder = holders_.find(port);
    const bool is_held = holder != holders_.end() && holder->second->metadata.uid == service.metadata.uid;
    for (const Ipv4Address address : own_) {
      if (netfilter::is_listening(is_held ? listeners_.of_system : listeners_.all,
                                  {address, code, static_cast<std::uint16_t>(number)}))
        return "belongs to a program on " + ipv4_text(address) + choose;
    }
    if (holder == holders_.end() || is_held) return {};
    // A Service in another namespace is not named, because the user may have no permission to see it.
    const auto& other = holder->second->metadata;
    return (other.namespace_ == service.metadata.namespace_ ? "belongs to the Service " + other.name
                                                            : "belongs to a Service of another namespace") +
           choose;
  }

  const Cluster& cluster_;
  const PortRules& rules_;
  const Listeners& listeners_;
  const std::set<Ipv4Address>& own_;
  std::vector<Node> oldest_first_;
  std::map<Port, const Service*> holders_;
};

class NodeProvider final : public Provider {
 public:
  explicit NodeProvider(PortRules rules) : rules_(std::move(rules)) {}
  std::string_view class_name() const override { return kClass; }

  // The provider sees only the listening processes of its own machine. On other nodes, kube-proxy protects
  // the ports of such processes.
  std::vector<BalancerAssignment> ensure(const Cluster& cluster) override {
    std::set<Ipv4Address> own;
    for (const Node& node : cluster.nodes) {
      if (netfilter::is_own_address(node.address)) own.insert(node.address);
    }
    return share_ports(cluster, rules_,
                       {netfilter::read_listeners(), netfilter::read_listeners(netfilter::Owners::kSystem)},
                       own);
  }

  // There is nothing to delete: the load balancer exists only in the status of the Service.
  Result<void> remove(const Service&) override { return {}; }

 private:
  const PortRules rules_;
};

}  // namespace

std::vector<BalancerAssignment> share_ports(const Cluster& cluster, const PortRules& rules,
                                            const Listeners& listeners, const std::set<Ipv4Address>& own) {
  PortSharing sharing(cluster, rules, listeners, own);
  std::vector<BalancerAssignment> out;
  for (const Wish& wish : cluster.wishes) out.push_back(sharing.grant(wish));
  return out;
}

std::unique_ptr<Provider> make_node_provider(PortRules rules) {
  return std::make_unique<NodeProvider>(std::move(rules));
}

}  // namespace coxswain::cloud
