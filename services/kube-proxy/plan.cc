#include "services/kube-proxy/plan.h"

#include <netinet/in.h>

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>

#include "libs/api/rules/routable.h"
#include "libs/common/base/strings.h"

namespace coxswain::proxy {
namespace {

using api::is_loopback;
using api::is_special;
using api::core::v1::Service;
using api::core::v1::ServicePort;
using api::discovery::v1::Endpoint;
using api::discovery::v1::EndpointSlice;

constexpr std::size_t kMaxComplaints = 5;
constexpr std::size_t kMaxExternalRows = 10'000;  // external addresses times ports
constexpr std::size_t kMaxSources = 1'000;        // source ranges of a load balancer
// Each Choice needs a rule that uses a map, or several such rules with session affinity. They are limited
// because the kernel compares each new use of a map with all earlier uses, and blocks a CPU meanwhile.
constexpr std::size_t kMaxChoices = 2'000, kMaxChoicesWithAffinity = 500;
constexpr std::uint32_t kDefaultAffinityS = 10800;
constexpr std::uint32_t kMaxAffinityS = 86400;

std::optional<std::uint8_t> parse_protocol(const std::string& name) {
  if (name.empty() || name == "TCP") return IPPROTO_TCP;
  if (name == "UDP") return IPPROTO_UDP;
  if (name == "SCTP") return IPPROTO_SCTP;
  return std::nullopt;
}

std::optional<std::uint16_t> parse_port(std::int64_t number) {
  if (number < 1 || number > 65535) return std::nullopt;
  return static_cast<std::uint16_t>(number);
}

// A Service port matches an EndpointSlice port by name and protocol.
using PortName = std::pair<std::string, std::uint8_t>;

// Endpoints whose slices have the same ports.
struct Group {
  struct Members {
    std::vector<Address> anywhere, here;
    std::vector<Address> for_node, for_zone;  // the endpoints whose hints name this node, or its zone
  };
  // Whether any ready endpoint has no hint for a node, or none for a zone.
  bool lacks_node_hints = false, lacks_zone_hints = false;
  Members ready, draining;  // draining: terminating, but still serving
};

// Chains are named after Services. The api-server validates their names, but kube-proxy does not rely on
// that.
bool may_name_a_chain(const std::string& name) {
  return name.size() <= 200 &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-./") == std::string::npos &&
         std::count(name.begin(), name.end(), '/') == 1;
}

std::string kept_for_the_cluster(std::uint16_t port) {
  return "port " + std::to_string(port) + " is reserved for the cluster's own machines";
}

void sort_and_unite(std::vector<Address>& addresses) {
  std::sort(addresses.begin(), addresses.end());
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
}

class Planner {
 public:
  Planner(const Service& service, const ProxySettings& settings) : service_(service), settings_(settings) {
    out_.name = service.metadata.namespace_ + "/" + service.metadata.name;
  }

  ServicePlan run(const std::vector<EndpointSlicePtr>& slices) {
    const auto& spec = service_.spec;
    if (spec.type == "ExternalName" || spec.clusterIP.empty() || spec.clusterIP == "None")
      return std::move(out_);
    if (belongs_to_another_proxy()) return std::move(out_);
    if (!may_name_a_chain(out_.name)) {
      leave_out("the Service", "its name cannot be used in nftables");
      return std::move(out_);
    }
    const auto cluster_ip = parse_ipv4(spec.clusterIP);
    if (!cluster_ip || is_special(*cluster_ip)) {
      leave_out("clusterIP " + spec.clusterIP, "not an IPv4 address that can be routed");
      return std::move(out_);
    }
    if (is_of_a_machine_or_pod(*cluster_ip)) {
      leave_out("clusterIP " + spec.clusterIP, "the address of a machine or a pod");
      return std::move(out_);
    }
    out_.cluster_ip = *cluster_ip;
    out_.created_ms = service_.metadata.creationTimestamp.unix_ms;
    out_.internal_local = spec.internalTrafficPolicy.value_or("Cluster") == "Local";
    out_.external_local = spec.externalTrafficPolicy == "Local";
    out_.affinity_s = affinity_s();
    for (const std::string& ip : spec.externalIPs) {
      if (const auto address = outside_address("externalIPs ", ip)) out_.external_ips.push_back(*address);
    }
    sort_and_unite(out_.external_ips);
    for (const EndpointSlicePtr& slice : slices) add_slice(*slice);
    finish_groups();
    for (const ServicePort& port : spec.ports) add_port(port);
    spare_the_cluster();
    bound_external_ips();
    spare_the_machine();
    if (spec.type == "LoadBalancer") add_load_balancer();
    sort_and_unite(out_.neighbours);
    return std::move(out_);
  }

 private:
  // All pods need the Service `kubernetes`, so kube-proxy routes it whatever labels it has.
  bool belongs_to_another_proxy() const {
    const auto& labels = service_.metadata.labels;
    return out_.name != "default/kubernetes" && labels.contains("service.kubernetes.io/service-proxy-name");
  }

  bool is_in_service_cidr(Address ip) const {
    return settings_.services.contains(ip) ||
           std::ranges::any_of(settings_.more_services,
                               [ip](const Range& range) { return range.contains(ip); });
  }

  // An earlier api-server may have allocated a machine's or pod's address as a ClusterIP. Addresses in the
  // Service CIDR always belong to Services, even if a Node claims them or the pod CIDR contains them.
  bool is_of_a_machine_or_pod(Address ip) const {
    const Range& services = settings_.services;
    if (services.contains(ip)) return false;
    // A further ServiceCIDR may overlap other networks by mistake. Nodes can report any address, so only the
    // addresses that this machine knows by itself are protected.
    if (is_in_service_cidr(ip)) return settings_.own.contains(ip) || settings_.pods.contains(ip);
    const auto machine = settings_.machines.lower_bound({ip, 0});
    const bool is_machine =
        settings_.nodes.contains(ip) || (machine != settings_.machines.end() && machine->first == ip);
    return is_machine || (services.length != 0 && settings_.pods.contains(ip));
  }

  void leave_out(const std::string& what, const std::string& why) {
    if (out_.left_out.size() < kMaxComplaints) out_.left_out.push_back(what.substr(0, 100) + ": " + why);
  }

  std::uint32_t affinity_s() const {
    if (service_.spec.sessionAffinity != "ClientIP") return 0;
    const auto& config = service_.spec.sessionAffinityConfig;
    if (!config || !config->clientIP || !config->clientIP->timeoutSeconds) return kDefaultAffinityS;
    return static_cast<std::uint32_t>(
        std::clamp<std::int64_t>(*config->clientIP->timeoutSeconds, 1, kMaxAffinityS));
  }

  // An external address must not capture the traffic of pods or of ClusterIPs, including those of later
  // Services.
  std::optional<Address> outside_address(const char* field, const std::string& text) {
    const auto address = parse_ipv4(text);
    const char* why = !address                            ? "not an IPv4 address"
                      : is_special(*address)              ? "not an address that can be routed"
                      : is_in_service_cidr(*address)      ? "in the range of ClusterIPs"
                      : settings_.pods.contains(*address) ? "in the pods' network"
                                                          : nullptr;
    if (why == nullptr) return address;
    leave_out(field + text, why);
    return std::nullopt;
  }

  // Returns true, and reports the conflict, if a process on this machine listens on this address and port.
  bool is_of_a_program(const char* field, Address ip, const PortPlan& port) {
    if (!settings_.own.contains(ip) ||
        !netfilter::is_listening(settings_.listeners, {ip, port.protocol, port.port}))
      return false;
    leave_out(field + ipv4_text(ip), "a process on this node listens on port " + std::to_string(port.port) +
                                         ": give the Service another port");
    return true;
  }

  void spare_the_machine() {
    std::erase_if(out_.external_ips, [this](Address ip) {
      return std::any_of(out_.ports.begin(), out_.ports.end(),
                         [&](const PortPlan& port) { return is_of_a_program("externalIPs ", ip, port); });
    });
  }

  void add_load_balancer() {
    std::set<Address> seen;
    for (const auto& entry : service_.status.loadBalancer.ingress) {
      // A load balancer with ipMode Proxy must also receive the pods' traffic, so its address is not
      // intercepted. For the built-in provider, which always lists ports, each node is the proxy for its own
      // address.
      const bool is_proxy = entry.ipMode.value_or("VIP") != "VIP";
      const bool of_nodes =
          is_proxy && !entry.ports.empty() &&
          service_.spec.loadBalancerClass.value_or(api::kNodesBalancerClass) == api::kNodesBalancerClass;
      if (entry.ip.empty() || (is_proxy && !of_nodes)) continue;
      const auto address = outside_address("load balancer ", entry.ip);
      if (!address || !seen.insert(*address).second) continue;
      if (seen.size() * out_.ports.size() > kMaxExternalRows) {
        leave_out("load balancer " + entry.ip, "there are too many addresses for so many ports");
        break;
      }
      add_balancer_ip(*address, entry.ports, of_nodes);
    }
    add_sources();
    if (service_.spec.healthCheckNodePort == 0) return;
    out_.health_port = node_port(service_.spec.healthCheckNodePort, IPPROTO_TCP);
    std::set<Address> ready;
    for (const auto& [ports, group] : groups_) ready.insert(group.ready.here.begin(), group.ready.here.end());
    out_.ready_here = ready.size();
  }

  // If the status lists ports, only these ports are routed. Otherwise a user could add another Service's port
  // to the spec, and capture its traffic until the provider refuses the port.
  void add_balancer_ip(Address ip, const std::vector<api::core::v1::PortStatus>& listed, bool of_nodes) {
    std::set<std::pair<std::uint8_t, std::int32_t>> granted;
    for (const auto& port : listed) {
      if (!port.error) granted.emplace(parse_protocol(port.protocol).value_or(0), port.port);
    }
    // An address is local only if a network interface has it. A node can claim any address, and give it up
    // while the status still lists it.
    const bool elsewhere = of_nodes && !settings_.own.contains(ip);
    const bool is_machine =
        (of_nodes || settings_.own.contains(ip)) && settings_.machines.contains({ip, kSshPort});
    for (PortPlan& port : out_.ports) {
      if (!listed.empty() && !granted.contains({port.protocol, port.port})) continue;
      // Any node can add an address to `machines` by reporting it, but only with the SSH port. So such an
      // entry alone does not block that port for a load balancer.
      const bool is_taken = port.protocol == IPPROTO_TCP && settings_.machines.contains({ip, port.port});
      if ((is_machine && settings_.reserved_ports.contains(port.port)) ||
          (is_taken && (is_machine || port.port != kSshPort)))
        leave_out("load balancer " + ipv4_text(ip), kept_for_the_cluster(port.port));
      else if (!is_of_a_program("load balancer ", ip, port))
        (elsewhere ? port.balancer_nodes : port.balancer_ips).push_back(ip);
    }
  }

  // An invalid source range allows no client, so a list of only invalid ranges blocks all clients.
  void add_sources() {
    std::vector<std::string> texts = service_.spec.loadBalancerSourceRanges;
    const auto& annotations = service_.metadata.annotations;
    const auto old_form = annotations.find("service.beta.kubernetes.io/load-balancer-source-ranges");
    if (texts.empty() && old_form != annotations.end() && !trim(old_form->second).empty())
      texts = split(old_form->second, ',');
    if (texts.empty()) return;
    std::vector<Range> ranges;
    for (const std::string& text : texts) {
      if (trim(text) == "0.0.0.0/0") return;
      const Range range = Range::parse(trim(text));
      if (range.length == 0)
        leave_out("loadBalancerSourceRanges " + text, "not an IPv4 network");
      else if (ranges.size() < kMaxSources)
        ranges.push_back(range);
      else
        leave_out("loadBalancerSourceRanges " + text, "only " + std::to_string(kMaxSources) + " are used");
    }
    out_.sources = std::move(ranges);
  }

  // The cluster's daemons reach each other at the machines' own addresses. A Service that captured this
  // traffic would partition the api-servers from each other, and then it could not even be deleted.
  void spare_the_cluster() {
    const auto has_port = [this](std::uint16_t port) { return seen_ports_.contains({IPPROTO_TCP, port}); };
    const auto has_port_or_udp = [&](std::uint16_t port) {  // coxswain-dns uses TCP and UDP
      return has_port(port) || seen_ports_.contains({IPPROTO_UDP, port});
    };
    const auto& reserved = settings_.reserved_ports;
    if (const auto port = std::find_if(reserved.begin(), reserved.end(), has_port_or_udp);
        port != reserved.end() && !out_.external_ips.empty()) {
      leave_out("externalIPs", kept_for_the_cluster(*port));
      out_.external_ips.clear();
    }
    std::erase_if(out_.external_ips, [&](Address ip) {
      for (auto i = settings_.machines.lower_bound({ip, 0}); i != settings_.machines.end() && i->first == ip;
           ++i) {
        if (!has_port(i->second)) continue;
        leave_out("externalIPs " + ipv4_text(ip), kept_for_the_cluster(i->second));
        return true;
      }
      return false;
    });
  }

  // External addresses are limited, because each one needs an nftables map element for each port.
  void bound_external_ips() {
    const std::size_t most = kMaxExternalRows / std::max<std::size_t>(out_.ports.size(), 1);
    if (out_.external_ips.size() <= most) return;
    leave_out("externalIPs", "only the first " + std::to_string(most) +
                                 " are used, because the limit depends on the number of ports");
    out_.external_ips.resize(most);
  }

  void add_slice(const EndpointSlice& slice) {
    if (slice.addressType != "IPv4") return;
    if (slice.metadata.labels.contains("service.kubernetes.io/headless") && out_.name != "default/kubernetes")
      return;
    std::map<PortName, std::uint16_t> ports;
    for (const auto& port : slice.ports) {
      const auto protocol = parse_protocol(port.protocol.value_or("TCP"));
      const auto number = parse_port(port.port.value_or(0));
      if (protocol && number) ports.try_emplace({port.name.value_or(""), *protocol}, *number);
    }
    if (ports.empty()) return;
    Group& group = groups_[std::move(ports)];
    for (const Endpoint& endpoint : slice.endpoints) add_endpoint(endpoint, group);
  }

  void add_endpoint(const Endpoint& endpoint, Group& group) {
    if (endpoint.addresses.empty()) return;
    const std::string& text = endpoint.addresses.front();
    const auto address = parse_ipv4(text);
    // The api-server of a single machine may listen on loopback only.
    const bool usable =
        address && (!is_special(*address) || (is_loopback(*address) && out_.name == "default/kubernetes"));
    if (!usable) return leave_out("endpoint " + text, "not an IPv4 address that can be routed");
    if (is_foreign_container(*address))
      return leave_out(
          "endpoint " + text,
          "in a Docker network outside of the cluster: publish the port of the container, and use the "
          "address of its machine");
    // A missing condition means ready, for publishers that do not track readiness.
    const bool ready = endpoint.conditions.ready.value_or(true);
    const bool draining =
        endpoint.conditions.serving.value_or(true) && endpoint.conditions.terminating.value_or(false);
    if (!ready && !draining) return;
    const std::string node = endpoint.nodeName.value_or("");
    Group::Members& members = ready ? group.ready : group.draining;
    if (!ready || endpoint.hints) out_.keep_flows.push_back(*address);
    members.anywhere.push_back(*address);
    if (node == settings_.node_name) members.here.push_back(*address);
    if (node.empty() || node == settings_.node_name) out_.neighbours.push_back(*address);
    if (ready) add_hints(endpoint, *address, group);
  }

  void add_hints(const Endpoint& endpoint, Address address, Group& group) const {
    const auto& hints = endpoint.hints;
    if (!hints || hints->forNodes.empty()) group.lacks_node_hints = true;
    if (!hints || hints->forZones.empty()) group.lacks_zone_hints = true;
    if (!hints) return;
    for (const auto& node : hints->forNodes)
      if (node.name == settings_.node_name) group.ready.for_node.push_back(address);
    for (const auto& zone : hints->forZones)
      if (!zone.name.empty() && zone.name == settings_.zone) group.ready.for_zone.push_back(address);
  }

  // The first address of a Docker network is the machine's own. An api-server may run in a container. The
  // addresses of other nodes are no exception, because a node can claim any address.
  bool is_foreign_container(Address address) const {
    const auto& networks = settings_.containers;
    return out_.name != "default/kubernetes" && !settings_.pods.contains(address) &&
           !settings_.own.contains(address) &&
           std::any_of(networks.begin(), networks.end(),
                       [&](const DockerNetwork& network) { return network.addresses.contains(address); });
  }

  void finish_groups() {
    sort_and_unite(out_.keep_flows);
    for (auto& [ports, group] : groups_) {
      for (Group::Members* members : {&group.ready, &group.draining}) {
        for (auto* list : {&members->anywhere, &members->here, &members->for_node, &members->for_zone})
          sort_and_unite(*list);
      }
      for (const auto& [name, number] : ports) by_port_[name].push_back({&group, number});
    }
  }

  void add_port(const ServicePort& port) {
    const auto protocol = parse_protocol(port.protocol);
    const auto number = parse_port(port.port);
    const std::string what = "port " + std::to_string(port.port) + "/" + port.protocol;
    if (!protocol || !number) return leave_out(what, "not a valid TCP, UDP or SCTP port");
    if (!seen_ports_.insert({*protocol, *number}).second)
      return leave_out(what, "the Service lists this port twice");
    PortPlan plan{.protocol = *protocol, .port = *number};
    if (port.nodePort != 0) plan.node_port = node_port(port.nodePort, *protocol);
    if (const auto found = by_port_.find({port.name, *protocol}); found != by_port_.end()) {
      // KEP-1669: with a Local policy the choice between ready and draining is made among the node's own
      // endpoints, so that a node serves the traffic that a load balancer still sends to it.
      plan.anywhere = choose_nearest(found->second);
      plan.here = choose(found->second, &Group::Members::here);
      if (*protocol == IPPROTO_UDP)
        for (const auto& [group, target] : found->second) plan.udp_targets.insert(target);
      bound_choices(what, plan.anywhere, choices_anywhere_);
      bound_choices(what, plan.here, choices_here_);
    }
    out_.ports.push_back(std::move(plan));
  }

  // `used` counts the choices of the earlier ports.
  void bound_choices(const std::string& port, std::vector<Choice>& choices, std::size_t& used) {
    const std::size_t most = out_.affinity_s != 0 ? kMaxChoicesWithAffinity : kMaxChoices;
    if (choices.size() > most - used) {
      choices.resize(most - used);
      leave_out("endpoints of " + port, "a Service routes to at most " + std::to_string(most) +
                                            " target ports: use several Services");
    }
    used += choices.size();
  }

  // The range of node ports is an option of the api-servers, and may contain the cluster's own ports.
  std::uint16_t node_port(std::int64_t wanted, std::uint8_t protocol) {
    const std::uint16_t number = parse_port(wanted).value_or(0);
    if (!(protocol == IPPROTO_TCP && number == kSshPort) && !settings_.reserved_ports.contains(number))
      return number;
    leave_out("nodePort " + std::to_string(number), kept_for_the_cluster(number));
    return 0;
  }

  using Offer = std::pair<const Group*, std::uint16_t>;  // a group and its number for a port

  std::vector<Choice> choose(const std::vector<Offer>& offers, std::vector<Address> Group::Members::*where) {
    std::vector<Choice> out;
    for (const Group::Members Group::*state : {&Group::ready, &Group::draining}) {
      for (const auto& [group, number] : offers) {
        const std::vector<Address>& members = (group->*state).*where;
        if (!members.empty()) out.push_back({list_of(members), number});
      }
      if (!out.empty()) break;
    }
    return out;
  }

  // Topology hints apply only if all ready endpoints have them. Otherwise the endpoints without hints would
  // get no traffic.
  std::vector<Choice> choose_nearest(const std::vector<Offer>& offers) {
    std::vector<Choice> out;
    if (std::ranges::none_of(offers, &Group::lacks_node_hints, &Offer::first))
      out = choose(offers, &Group::Members::for_node);
    if (out.empty() && std::ranges::none_of(offers, &Group::lacks_zone_hints, &Offer::first))
      out = choose(offers, &Group::Members::for_zone);
    return out.empty() ? choose(offers, &Group::Members::anywhere) : out;
  }

  std::size_t list_of(const std::vector<Address>& members) {
    const auto [found, made] = lists_.try_emplace(&members, out_.lists.size());
    if (made) out_.lists.push_back(members);
    return found->second;
  }

  const Service& service_;
  const ProxySettings& settings_;
  ServicePlan out_;
  std::size_t choices_anywhere_ = 0, choices_here_ = 0;
  std::map<std::map<PortName, std::uint16_t>, Group> groups_;
  std::map<PortName, std::vector<Offer>> by_port_;
  std::set<std::pair<std::uint8_t, std::uint16_t>> seen_ports_;
  std::unordered_map<const std::vector<Address>*, std::size_t> lists_;
};

// Matches the slice "kubernetes", and names like "kubernetes-6444" for api-servers on other ports.
bool is_of_api_servers(const std::string& slice) {
  const std::string name = "kubernetes";
  if (!slice.starts_with(name)) return false;
  return slice.size() == name.size() ||
         (slice[name.size()] == '-' && parse_uint64(slice.substr(name.size() + 1)));
}

}  // namespace

void add_node(std::string_view name, const std::vector<Address>& addresses, ProxySettings& out) {
  if (name != out.node_name) out.nodes.insert(addresses.begin(), addresses.end());
}

void add_api_servers(const std::vector<EndpointSlicePtr>& slices, ProxySettings& out) {
  for (const EndpointSlicePtr& slice : slices) {
    if (!is_of_api_servers(slice->metadata.name)) continue;
    for (const Endpoint& endpoint : slice->endpoints) {
      const auto address = parse_ipv4(endpoint.addresses.empty() ? "" : endpoint.addresses.front());
      if (!address) continue;
      out.machines.emplace(*address, kSshPort);
      for (const auto& port : slice->ports) {
        if (const auto number = parse_port(port.port.value_or(0))) out.machines.emplace(*address, *number);
      }
    }
  }
}

ServicePlan plan_service(const Service& service, const std::vector<EndpointSlicePtr>& slices,
                         const ProxySettings& settings) {
  return Planner(service, settings).run(slices);
}

}  // namespace coxswain::proxy
