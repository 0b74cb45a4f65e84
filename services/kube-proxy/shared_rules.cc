#include "services/kube-proxy/shared_rules.h"

#include <netinet/in.h>

namespace coxswain::proxy {

using namespace netfilter;

const std::array<AddSet, 13> kTables{{
    {"cluster_ips", {Part::kAddress}, {}},
    {"service_ips", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"external_ips", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"node_ports", {Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"unserved_service_ips", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"unserved_external_ips", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"unserved_node_ports", {Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"neighbours", {Part::kAddress, Part::kAddress}, {}},
    {"taken_node_ports", {Part::kProtocol, Part::kPort}, {}},
    {"node_ips", {Part::kAddress}, {}},
    {"balancer_ips", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"unserved_balancer_ips", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kVerdict}},
    {"allowed_sources", {Part::kAddress, Part::kAddress, Part::kAddress}, {}},
}};

const Rule kLoadSource{LoadField{PacketField::kSourceAddress, 0}};
const Rule kLoadDestination{LoadField{PacketField::kDestinationAddress, 0}};

Rule go_to(const std::string& chain) { return {Verdict{Verdict::kGoto, chain}}; }
Rule jump(const std::string& chain) { return {Verdict{Verdict::kJump, chain}}; }

namespace {

// Docker translates the host ports of pods at the usual priority, -100. A node port belongs to its Service,
// so the rules of Services come first, in whatever order kube-proxy and Docker were started: the kernel takes
// the first translation.
constexpr int kBeforeDocker = -101;
constexpr int kAfterConntrack = -150;  // this priority precedes all NAT

Rule follow(Table table) {
  const bool with_address = kTables[table].key.size() == 3;
  const int next = with_address ? 1 : 0;
  return (with_address ? kLoadDestination : Rule{}) + Rule{LoadProtocol{next},
                                                           LoadField{PacketField::kDestinationPort, next + 1},
                                                           FollowMap{kTables[table].name, 0}};
}

// Node ports are not served on loopback, as in upstream's nftables mode: a packet from 127.0.0.1 cannot leave
// for a pod.
Rule to_this_node() {
  return address_in(PacketField::kDestinationAddress, Range::parse("127.0.0.0/8"), false) +
         address_is_local(PacketField::kDestinationAddress);
}

// Matches a node port of another node. That node routes the packet itself.
Rule to_other_node() {
  return kLoadDestination + Rule{InSet{"node_ips", 0}, LoadProtocol{0},
                                 LoadField{PacketField::kDestinationPort, 1}, InSet{"taken_node_ports", 0}};
}

// Destinations are translated first. A packet that still has a Service's address at the filter has no
// endpoint. ClusterIPs are matched before external addresses, so that no externalIPs can capture them.
void add_routing(const ProxySettings& around, Transaction& out) {
  const auto rule = [&out](const char* chain, Rule text) { out.push_back(AddRule{chain, std::move(text)}); };
  const Rule to_cluster_ip = kLoadDestination + Rule{InSet{"cluster_ips", 0}};
  rule("services", to_cluster_ip + go_to("cluster_ip_services"));
  // Many Services have this node's address as an external one, for a port like 80. But a node port belongs to
  // the Service that it was given to, so node ports come first.
  rule("services", to_this_node() + follow(kNodePorts));
  rule("services", to_other_node() + go_to("leave"));
  // Load balancers also come before externalIPs: their addresses are assigned, while users choose externalIPs
  // themselves.
  rule("services", follow(kBalancers));
  rule("services", follow(kExternalServices));
  add_clients(around, out);

  rule("unserved", to_cluster_ip + go_to("unserved_cluster_ip"));
  rule("unserved", to_this_node() + follow(kUnservedNodePorts));
  rule("unserved", to_other_node() + go_to("leave"));
  rule("unserved", follow(kUnservedBalancers));
  rule("unserved", follow(kUnservedExternal));
  if (around.services.length != 0) {
    rule("unserved",
         address_in(PacketField::kDestinationAddress, around.services) + Rule{Verdict{Verdict::kDrop, ""}});
  }
  rule("unserved_cluster_ip", follow(kUnservedServices));
  rule("unserved_cluster_ip", go_to("reject_service"));

  rule("mark_masquerade", set_mark(kMasquerade));
  rule("keep_destination", kLoadDestination + Rule{TranslateDestination{0}});
  rule("reject_service", protocol_is(IPPROTO_TCP) + Rule{Reject{Reject::kTcpReset}});
  rule("reject_service", {Reject{Reject::kPortUnreachable}});
  rule("drop_service", {Verdict{Verdict::kDrop, ""}});
}

void add_hooks(Transaction& out) {
  const auto hook = [&out](const char* chain, Hook where, Rule rule) {
    out.push_back(AddChain{chain, where});
    out.push_back(AddRule{chain, std::move(rule)});
  };
  hook("filter_prerouting", {Hook::kPrerouting, Hook::kFilter, kAfterConntrack},
       connection_is_new() + jump("forged_containers"));
  hook("nat_prerouting", {Hook::kPrerouting, Hook::kNat, kBeforeDocker}, jump("services"));
  hook("nat_output", {Hook::kOutput, Hook::kNat, kBeforeDocker}, jump("services"));
  hook("filter_input", {Hook::kInput, Hook::kFilter, 0}, connection_is_new() + jump("unserved"));
  // Packets that conntrack considers invalid are filtered too: a pod may accept one, and its reply would
  // create a conntrack entry.
  hook("filter_forward", {Hook::kForward, Hook::kFilter, 0}, connection_is_unknown() + jump("strangers"));
  out.push_back(AddRule{"filter_forward", connection_is_new() + jump("unserved")});
  hook("filter_output", {Hook::kOutput, Hook::kFilter, 0}, connection_is_new() + jump("unserved"));
  hook("nat_postrouting", {Hook::kPostrouting, Hook::kNat, 100},
       mark_is_set(kMasquerade) + flip_mark(kMasquerade) + go_to("hide_source"));
  // Masquerades hairpin traffic. Otherwise a pod that reaches itself through a Service would send the reply
  // directly to itself.
  out.push_back(AddRule{"nat_postrouting",
                        destination_is_translated() + kLoadSource +
                            Rule{LoadField{PacketField::kDestinationAddress, 1}, InSet{"neighbours", 0}} +
                            go_to("hide_source")});
}

// No flow starts at a ClusterIP. With a forged one, a client's later packets to the Service would count as
// replies, and leave the node untranslated. A dropped packet leaves no conntrack entry. Clients rarely use
// ports below 512 (NFS starts at 665), so these stay open for SSH and DHCP from a network that overlaps with
// the Service range.
void drop_forged_services(const ProxySettings& around, Transaction& out) {
  const Rule to_client_port{LoadField{PacketField::kDestinationPort, 0},
                            Bits{0, big_endian_16(0xfe00), big_endian_16(0)},
                            Compare{Compare::kNotEqual, 0, big_endian_16(0)}};
  const Rule forged = connection_is_new() + kLoadSource + Rule{InSet{"cluster_ips", 0}} + to_client_port;
  out.push_back(AddRule{"filter_input", forged + arrives_at("lo", false) + go_to("drop_service")});
  if (around.pods.length == 0) return;
  out.push_back(AddRule{"filter_forward", forged + address_in(PacketField::kDestinationAddress, around.pods) +
                                              go_to("drop_service")});
}

// Pods of other nodes connect to a node port with their node's address as the source.
void add_masquerading(const ProxySettings& around, Transaction& out) {
  out.push_back(
      AddRule{"hide_source", address_in(PacketField::kSourceAddress, around.pods) + go_to("hide_pod")});
  out.push_back(
      AddRule{"hide_source", kLoadSource + Rule{InSet{kTables[kNodes].name, 0}} + go_to("hide_pod")});
  for (Rule& rule : masquerade_rules(kFirstPortForClients))
    out.push_back(AddRule{"hide_source", std::move(rule)});
  for (Rule& rule : masquerade_rules(kFirstPortForPods)) out.push_back(AddRule{"hide_pod", std::move(rule)});
}

}  // namespace

// The node forwards packets, so any neighbouring machine could route to the pods through it. Most programs in
// pods do not expect outside clients, which should use node ports, host ports and external addresses.
void add_clients(const ProxySettings& around, Transaction& out) {
  const auto rule = [&out](const char* chain, Rule text) { out.push_back(AddRule{chain, std::move(text)}); };
  if (around.pods.length == 0) return rule("cluster_ip_services", follow(kServices));
  const Rule from_pods = address_in(PacketField::kSourceAddress, around.pods);
  rule("cluster_ip_services", from_pods + follow(kServices));
  // A client outside of the pods' network may not be able to receive a reply from a pod's address.
  rule("from_outside", jump("mark_masquerade"));
  rule("from_outside", follow(kServices));
  // Any client may connect.
  if (around.clients.empty()) return rule("cluster_ip_services", go_to("from_outside"));
  rule("strangers", from_pods + Rule{Verdict{Verdict::kReturn, ""}});
  std::vector<Rule> others{address_is_local(PacketField::kSourceAddress),
                           kLoadSource + Rule{InSet{kTables[kNodes].name, 0}}};
  for (const Range& range : around.clients) others.push_back(address_in(PacketField::kSourceAddress, range));
  for (const DockerNetwork& network : around.containers)  // a neighbour can forge their addresses
    others.push_back(address_in(PacketField::kSourceAddress, network.addresses) + arrives_at(network.bridge));
  for (const Rule& client : others) {
    rule("cluster_ip_services", client + go_to("from_outside"));
    rule("strangers", client + Rule{Verdict{Verdict::kReturn, ""}});
  }
  rule("strangers", destination_is_translated() + Rule{Verdict{Verdict::kReturn, ""}});
  rule("strangers", address_in(PacketField::kDestinationAddress, around.pods) + go_to("reject_service"));
}

// Docker masquerades every packet with a source in its networks, and keeps the source port. After a forged
// packet from port 6443 to a client, that client's packets to the api-server would count as replies. Another
// network of the machine may overlap with Docker's, so the routes decide what is forged.
void drop_forged_containers(const ProxySettings& around, Transaction& out) {
  if (around.containers.empty()) return;
  const auto rule = [&out](Rule text) { out.push_back(AddRule{"forged_containers", std::move(text)}); };
  const Rule pass{Verdict{Verdict::kReturn, ""}};
  const Rule no_route_back{LoadReversePath{0}, Compare{Compare::kEqual, 0, host_order_32(0)}};
  rule(address_is_local(PacketField::kDestinationAddress) + pass);
  // Containers may run their own Docker, with the same ranges.
  for (const DockerNetwork& network : around.containers) rule(arrives_at(network.bridge) + pass);
  for (const DockerNetwork& network : around.containers)
    rule(address_in(PacketField::kSourceAddress, network.addresses) + no_route_back + go_to("drop_service"));
}

void add_shared_rules(const ProxySettings& around, Transaction& out) {
  for (const AddSet& table : kTables) out.push_back(table);
  for (const char* chain : {"services", "cluster_ip_services", "unserved", "unserved_cluster_ip",
                            "mark_masquerade", "keep_destination", "reject_service", "drop_service", "leave",
                            "from_outside", "strangers", "forged_containers", "hide_source", "hide_pod"})
    out.push_back(AddChain{chain, {}});
  add_routing(around, out);
  add_hooks(out);
  drop_forged_services(around, out);
  drop_forged_containers(around, out);
  add_masquerading(around, out);
}

}  // namespace coxswain::proxy
