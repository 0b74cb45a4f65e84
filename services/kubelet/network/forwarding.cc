#include "services/kubelet/network/forwarding.h"

#include <linux/rtnetlink.h>
#include <netinet/in.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>
#include <vector>

#include "libs/common/base/run_program.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "libs/netfilter/conntrack.h"
#include "libs/netfilter/listeners.h"

namespace coxswain::kubelet {
namespace {

constexpr const char* kMostConnections = "/proc/sys/net/netfilter/nf_conntrack_max";
constexpr std::uint64_t kFewestConnections = 262'144;  // the kernel's default above 4 GiB of memory

std::optional<std::uint64_t> read_number(const std::string& path) {
  std::ifstream in(path);
  std::uint64_t out = 0;
  if (!(in >> out)) return std::nullopt;
  return out;
}

// The size of the conntrack table. It can be raised only from the machine's root network namespace.
std::uint32_t most_connections() {
  if (conntrack_size() < kFewestConnections)
    (void)write_setting(kMostConnections, std::to_string(kFewestConnections));
  return conntrack_size();
}

using namespace netfilter;

constexpr std::uint32_t kToHostPort = 0x10000;  // the mark of packets from a pod to a host port of this node
constexpr int kAfterServices = -90;  // this priority also follows Docker's rules, which skip these packets
constexpr int kBeforeConntrack = -300, kAfterConntrack = -150;  // both priorities precede all NAT
constexpr int kAfterTranslation = 0;

Rule hide_source() { return {Verdict{Verdict::kGoto, "hide_source"}}; }

AddElement element(const HostPort& port, const PodPort& pod) {
  return {"host_ports", key_of(port.address, port.protocol, port.port),
          key_of(pod.address) + big_endian_16(pod.port) + std::string(2, '\0'), ""};
}

std::string key_of_port(const HostPort& port) { return key_of(port.address, port.protocol, port.port); }

// Loads 0.0.0.0 by masking the destination address. With a constant in the look-up key, `nft list ruleset`
// would print a rule that nft cannot load again.
Rule load_any_address() {
  return {LoadField{PacketField::kDestinationAddress, 0}, Bits{0, big_endian_32(0), big_endian_32(0)}};
}

// Docker's proxy listens at each host port, and gets the packets that were not translated: broadcasts, and
// flows that are older than the port. It would forward them from the node's address, which every
// NetworkPolicy allows, and keep 70 KiB for each sender.
void keep_out_of_host_port_proxies(const ForwardingOptions& options, Transaction& out) {
  out.push_back(AddSet{"published", {Part::kAddress, Part::kProtocol, Part::kPort}, {}});
  for (const auto& [port, pod] : options.host_ports)
    out.push_back(AddElement{"published", key_of_port(port), "", ""});
  const Rule drop{LoadProtocol{1}, LoadField{PacketField::kDestinationPort, 2}, InSet{"published", 0},
                  Verdict{Verdict::kDrop, ""}};
  // The node's own programs, and the containers of Docker's default network, need that proxy.
  const Rule from_outside =
      arrives_at("lo", false) + arrives_at("loopback0", false) + arrives_at("docker0", false);
  for (const Rule& address : {Rule{LoadField{PacketField::kDestinationAddress, 0}}, load_any_address()})
    out.push_back(AddRule{"input", packet_is_from_client() + from_outside + address + drop});
}

// The reply must come back through this node, even when both pods are on the same bridge.
void add_host_ports(const ForwardingOptions& options, Transaction& out) {
  const Rule from_pods = address_in(PacketField::kSourceAddress, options.pods);
  const Rule translate =
      Rule{LoadProtocol{1}, LoadField{PacketField::kDestinationPort, 2}, LookUp{"host_ports", 0, 4}} +
      set_mark(kToHostPort) + Rule{TranslateDestination{4, 5}};
  const Transaction rules{
      AddSet{"host_ports", {Part::kAddress, Part::kProtocol, Part::kPort}, {Part::kAddress, Part::kPort}},
      AddChain{"host_ports", Hook{Hook::kPrerouting, Hook::kNat, kAfterServices}},
      AddRule{"host_ports", from_pods + Rule{LoadField{PacketField::kDestinationAddress, 0}} + translate},
      AddRule{"host_ports", from_pods + address_is_local(PacketField::kDestinationAddress) +
                                load_any_address() + translate},
      AddRule{"postrouting", mark_is_set(kToHostPort) + flip_mark(kToHostPort) + hide_source()}};
  out.insert(out.end(), rules.begin(), rules.end());
  for (const auto& [port, pod] : options.host_ports) out.push_back(element(port, pod));
}

// conntrack must not see a packet with a forged sender: it would treat the packet as a reply in an existing
// flow.
void keep_out_forged_senders(const ForwardingOptions& options, Transaction& out) {
  out.push_back(AddChain{"forged_senders", Hook{Hook::kPrerouting, Hook::kFilter, kBeforeConntrack}});
  const auto add = [&out](const Rule& packets, const Expression& action) {
    out.push_back(AddRule{"forged_senders", packets + arrives_at("lo", false) + Rule{action}});
  };
  // Local pods send only through the bridge. A sender elsewhere that forges a pod's address would use up that
  // pod's connection limit. The first address of the pod range is exempt: the node may use it to reach
  // itself.
  add(address_in(PacketField::kSourceAddress, options.pods) + arrives_at(kBridge, false),
      Verdict{Verdict::kDrop, ""});
  // Before conntrack, only the node's own packets, such as its broadcasts, count as valid. Other packets with
  // a local source address are not dropped here. The kernel refuses them during routing, and a bridged packet
  // may come from a virtual machine that legitimately has this address in its own network.
  add(packet_is_invalid() + address_is_local(PacketField::kSourceAddress) + arrives_at("loopback0", false),
      DoNotTrack{});
}

// Drops packets that no ordinary socket can send.
void drop_forgeries(const ForwardingOptions& options, Transaction& out) {
  out.push_back(AddChain{"prerouting", Hook{Hook::kPrerouting, Hook::kFilter, kAfterConntrack}});
  const auto drop = [&out](const Rule& packets) {
    out.push_back(AddRule{"prerouting", packets + Rule{Verdict{Verdict::kDrop, ""}}});
  };
  const Rule from_elsewhere = arrives_at(kBridge, false) + arrives_at("lo", false);
  // Other nodes masquerade their pods' traffic to addresses outside of the cluster's range. So a packet from
  // a remote pod to such an address is forged, and coxswain-dns would treat it as a pod's query. The
  // handshake of TCP is no protection against the node's router, which gets the replies to unused addresses.
  const Rule is_forged = address_in(PacketField::kSourceAddress, options.cluster) +
                         address_in(PacketField::kDestinationAddress, options.cluster, false) +
                         from_elsewhere;
  drop(protocol_is(IPPROTO_UDP) + is_forged + connection_is_new());
  // SSH stays open, so that a pod range that overlaps the administrator's network can be corrected.
  const Rule is_not_ssh{LoadField{PacketField::kDestinationPort, 0},
                        Compare{Compare::kNotEqual, 0, big_endian_16(22)}};
  // A remote pod accepts the node's own connections with a SYN that also has ACK, and that must pass.
  const Rule lacks_ack{LoadField{PacketField::kTcpFlags, 0}, Bits{0, "\x10", std::string(1, '\0')},
                       Compare{Compare::kEqual, 0, std::string(1, '\0')}};
  drop(protocol_is(IPPROTO_TCP) + is_forged + packet_is_tcp_syn() + lacks_ack + is_not_ssh);
  // A datagram with trailing bytes is invalid for conntrack, but its receiver accepts it. It would pass all
  // limits and translations, and the answer would count as a connection of the receiver. Invalid TCP segments
  // open no connection, and may be the end of a connection that conntrack has forgotten.
  drop(protocol_is(IPPROTO_UDP) + packet_is_invalid());
  // With an ICMP error about a packet that was never sent, a pod could lower the node's MTU for any address.
  drop(protocol_is(IPPROTO_ICMP) + arrives_at(kBridge) + packet_is_invalid());
  // The kernel refuses packets to loopback addresses only after Docker has translated them, for a port that
  // is published at 127.0.0.1. In WSL 2, Windows programs reach such ports through loopback0.
  drop(address_in(PacketField::kDestinationAddress, Range::parse("127.0.0.0/8")) + arrives_at("lo", false) +
       arrives_at("loopback0", false));
}

// The kernel discards TCP segments in broadcast and multicast frames, and sends no reset. So their conntrack
// entries would stay for minutes, and occupy masquerade ports. This rule follows those of other programs,
// which may change the type of a frame, and precedes the creation of the entry.
void drop_tcp_broadcasts(Transaction& out) {
  constexpr int kAfterOthers = 1000;
  out.push_back(AddChain{"input", Hook{Hook::kInput, Hook::kFilter, kAfterOthers}});
  out.push_back(
      AddRule{"input", frame_is_for_many() + protocol_is(IPPROTO_TCP) + Rule{Verdict{Verdict::kDrop, ""}}});
}

// A bridge creates the conntrack entry for a broadcast or multicast frame before it copies the frame, and so
// before any NetworkPolicy is checked. With a packet for a single receiver in such a frame, a sender could
// open a forbidden flow. Other bridges of the node have the same effect on the packets for pods.
void drop_unicasts_in_broadcast_frames(const ForwardingOptions& options, Transaction& out) {
  const auto is_not = [](std::uint32_t type) { return Compare{Compare::kNotEqual, 0, host_order_32(type)}; };
  const Rule drop_unicast{LoadAddressType{PacketField::kDestinationAddress, 0}, is_not(RTN_BROADCAST),
                          is_not(RTN_MULTICAST), Verdict{Verdict::kDrop, ""}};
  out.push_back(AddChain{"broadcast_frames", Hook{Hook::kPrerouting, Hook::kFilter, kAfterTranslation}});
  for (const Rule& packets :
       {arrives_at(kBridge), address_in(PacketField::kDestinationAddress, options.pods)})
    out.push_back(AddRule{"broadcast_frames", frame_is_for_many() + packets + drop_unicast});
}

// Senders are counted in groups. With one set element per sender, forged addresses would fill the set.
void limit_other_machines(const ForwardingOptions& options, Transaction& out) {
  constexpr std::uint32_t kGroups = 1024;
  const std::uint32_t all = std::max(options.new_from_outside, 2u);
  const Rule drop{Verdict{Verdict::kDrop, ""}};
  const Transaction rules{
      AddSet{"slowed_down", {Part::kProtocol}, {}, true},
      AddSet{"new_of_senders", {Part::kProtocol, Part::kNumber}, {}, true, false},
      AddSet{"new_from_outside", {Part::kProtocol}, {}, true, false},
      AddChain{"from_outside", {}},
      AddRule{"prerouting", packet_is_first() + Rule{LoadProtocol{0}, InSet{"slowed_down", 0}} +
                                address_in(PacketField::kSourceAddress, options.pods, false) +
                                arrives_at("lo", false) + Rule{Verdict{Verdict::kGoto, "from_outside"}}},
      AddRule{"from_outside",
              Rule{LoadProtocol{0}, LoadField{PacketField::kSourceAddress, 1}, Hash{1, 1, kGroups, 1},
                   MorePackets{"new_of_senders", 0, all / 2, all / 2}} +
                  drop},
      AddRule{"from_outside", Rule{LoadProtocol{0}, MorePackets{"new_from_outside", 0, all, all}} + drop}};
  out.insert(out.end(), rules.begin(), rules.end());
}

// The chain for a pod's other flows (see limit_pods()) when they exceed their limits. Each group of source
// ports may have a few more. Replies come from the ports of the pod's servers, so they use up only the groups
// of those ports, and the pod can still ask DNS. In ICMP, the type takes the place of the port.
void add_reserve(const ForwardingOptions& options, Transaction& out) {
  // A full set limits nothing, so the groups of all pod addresses must fit into 65,535 elements.
  const std::uint32_t most_groups = 1u << std::clamp<int>(options.pods.length - 16, 0, 8);
  const std::uint32_t groups = std::clamp(options.open_connections / 64, 1u, most_groups);
  const auto share = [groups](std::uint32_t all) { return std::max(all / groups, 1u); };
  const std::uint32_t rate = options.new_connections / 4;
  const Rule group{LoadField{PacketField::kSourceAddress, 0}, LoadField{PacketField::kSourcePort, 1},
                   Hash{1, 1, groups, 1}};
  const Rule drop{Verdict{Verdict::kDrop, ""}};
  const Transaction rules{
      AddSet{"new_in_reserve", {Part::kAddress, Part::kNumber}, {}, true, false},
      AddSet{"open_in_reserve", {Part::kAddress, Part::kNumber}, {}, true, false}, AddChain{"reserve", {}},
      AddRule{"reserve",
              group + Rule{MorePackets{"new_in_reserve", 0, share(rate), share(rate * 10)}} + drop},
      AddRule{
          "reserve",
          group + Rule{MoreConnections{"open_in_reserve", 0, share(options.open_connections / 2)}} + drop},
      // A packet that is too short to have a port was not counted, and must not pass.
      AddRule{"reserve",
              {LoadField{PacketField::kSourcePort, 0}, Compare{Compare::kNotEqual, 0, big_endian_16(0)},
               Verdict{Verdict::kAccept, ""}}},
      AddRule{"reserve", drop}};
  out.insert(out.end(), rules.begin(), rules.end());
}

// Only a SYN proves that the pod itself starts a flow. Any other first packet may be a reply that a client
// has provoked: with a broadcast, or by ending the conntrack entry or letting it expire. So these other flows
// have separate limits. SYN-ACKs, resets, and ICMP replies and errors start no flow, and do not count.
void limit_pods(const ForwardingOptions& options, Transaction& out) {
  // For each new connection, the kernel scans all connections that are counted with it. So a pod's
  // connections are counted in groups. The hash spreads them over all groups, even if they share a port or a
  // peer.
  constexpr std::uint32_t kGroups = 16;
  const std::uint32_t share = std::max(options.open_connections / kGroups, 1u);
  const Rule source{LoadField{PacketField::kSourceAddress, 0}}, drop{Verdict{Verdict::kDrop, ""}};
  const Rule peer = source + Rule{LoadField{PacketField::kDestinationAddress, 1}};
  const Rule by_peer = peer + Rule{Hash{1, 1, kGroups, 1}};
  const Rule by_ports = peer + Rule{LoadField{PacketField::kSourcePort, 2},
                                    LoadField{PacketField::kDestinationPort, 3}, Hash{1, 3, kGroups, 1}};
  const auto go_to = [](const char* chain) { return Rule{Verdict{Verdict::kGoto, chain}}; };
  const auto too_many = [share](const char* set) { return Rule{MoreConnections{set, 0, share}}; };
  const auto too_fast = [&](const char* set) {
    return source + Rule{MorePackets{set, 0, options.new_connections, options.new_connections * 10}};
  };
  // TCP flows take the same masquerade ports with and without a SYN. With two full limits, one pod could take
  // all ports for a destination.
  const Rule too_many_without_syn{MoreConnections{"open_without_syn", 0, std::max(share / 4, 1u)}};
  const Transaction rules{AddSet{"new_connections", {Part::kAddress}, {}, true, false},
                          AddSet{"new_others", {Part::kAddress}, {}, true, false},
                          AddSet{"open_connections", {Part::kAddress, Part::kNumber}, {}, true, false},
                          AddSet{"open_others", {Part::kAddress, Part::kNumber}, {}, true, false},
                          AddSet{"open_without_syn", {Part::kAddress, Part::kNumber}, {}, true, false},
                          AddChain{"from_pods", {}},
                          AddChain{"with_syn", {}},
                          AddChain{"without_syn", {}},
                          AddChain{"with_ports", {}},
                          AddRule{"prerouting", address_in(PacketField::kSourceAddress, options.pods) +
                                                    packet_is_first() + go_to("from_pods")},
                          AddRule{"from_pods", packet_is_tcp_syn() + go_to("with_syn")},
                          AddRule{"from_pods", protocol_is(IPPROTO_TCP) + go_to("without_syn")},
                          AddRule{"from_pods", too_fast("new_others") + go_to("reserve")},
                          AddRule{"from_pods", protocol_is(IPPROTO_UDP) + go_to("with_ports")},
                          AddRule{"from_pods", by_peer + too_many("open_others") + go_to("reserve")},
                          AddRule{"with_ports", by_ports + too_many("open_others") + go_to("reserve")},
                          AddRule{"without_syn", too_fast("new_others") + drop},
                          AddRule{"without_syn", by_ports + too_many_without_syn + drop},
                          AddRule{"without_syn", go_to("with_ports")},
                          AddRule{"with_syn", too_fast("new_connections") + drop},
                          AddRule{"with_syn", by_ports + too_many("open_connections") + drop}};
  out.insert(out.end(), rules.begin(), rules.end());
}

}  // namespace

std::uint32_t conntrack_size() {
  return static_cast<std::uint32_t>(read_number(kMostConnections).value_or(kFewestConnections));
}

// Older kernels do not renew the timeout of an existing element, and refuse to delete a missing one.
Transaction slow_down_rules(std::uint8_t protocol) {
  const AddElement add{"slowed_down", std::string(1, static_cast<char>(protocol)), "", "", 600'000};
  return {add, DeleteElement{add.set, add.key}, add};
}

// conntrack looks at packets at priority -200. A new connection gets a conntrack entry when its first packet
// has passed all rules.
Transaction forwarding_rules(const ForwardingOptions& options) {
  const Rule from_pods = address_in(PacketField::kSourceAddress, options.pods);
  std::string bridge = kBridge;
  bridge.resize(16);  // the kernel compares 16 bytes of an interface name
  Transaction out{AddTable{}, DeleteTable{}, AddTable{},
                  AddChain{"postrouting", Hook{Hook::kPostrouting, Hook::kNat, 100}}};
  out.push_back(AddChain{"hide_source", {}});
  for (Rule& rule : masquerade_rules(kFirstPortForPods))
    out.push_back(AddRule{"hide_source", std::move(rule)});
  add_host_ports(options, out);
  out.push_back(AddRule{"postrouting", from_pods +
                                           address_in(PacketField::kDestinationAddress, options.cluster) +
                                           Rule{Verdict{Verdict::kReturn, ""}}});
  out.push_back(AddRule{
      "postrouting",
      from_pods + Rule{LoadOutputInterface{0}, Compare{Compare::kNotEqual, 0, bridge}} + hide_source()});
  keep_out_forged_senders(options, out);
  drop_forgeries(options, out);
  drop_tcp_broadcasts(out);
  keep_out_of_host_port_proxies(options, out);
  drop_unicasts_in_broadcast_frames(options, out);
  if (options.open_connections == 0) return out;
  limit_other_machines(options, out);
  add_reserve(options, out);
  limit_pods(options, out);
  out.push_back(AddSet{"daemon_ports", {Part::kPort}, {}});
  out.push_back(AddChain{"output", Hook{Hook::kOutput, Hook::kFilter, kBeforeConntrack}});
  for (const std::uint16_t port : options.daemon_ports)
    out.push_back(AddElement{"daemon_ports", big_endian_16(port), "", ""});
  const Range loopback = Range::parse("127.0.0.0/8");
  for (const PacketField port : {PacketField::kDestinationPort, PacketField::kSourcePort}) {
    out.push_back(AddRule{"output", address_in(PacketField::kSourceAddress, loopback) +
                                        address_in(PacketField::kDestinationAddress, loopback) +
                                        protocol_is(IPPROTO_TCP) +
                                        Rule{LoadField{port, 0}, InSet{"daemon_ports", 0}, DoNotTrack{}}});
  }
  return out;
}

std::optional<std::string> first_address(const std::string& cidr) {
  const netfilter::Range range = netfilter::Range::parse(cidr);
  if (range.length < 8 || range.length > 29) return std::nullopt;
  return ipv4_text(range.network + 1);
}

Result<Forwarding> Forwarding::set_up(const std::string& pod_cidr, const std::string& cluster_cidr,
                                      const std::set<std::uint16_t>& daemon_ports) {
  const auto pods = netfilter::Range::parse(pod_cidr), cluster = netfilter::Range::parse(cluster_cidr);
  if (pods.length == 0 || cluster.length == 0)
    return make_error(ErrorCode::kInvalidArgument,
                      "not IPv4 ranges: \"" + pod_cidr + "\", \"" + cluster_cidr + "\"");
  (void)write_setting("/proc/sys/net/ipv4/ip_forward", "1");
  COX_ASSIGN_OR_RETURN(netfilter::Table table, netfilter::Table::open("coxswain-kubelet"));
  // The kernel tracks a connection for two minutes after it closes. At this rate, one pod's closed
  // connections fill half of the conntrack table, and its open TCP connections another sixteenth.
  // Rate-limited external machines need three seconds to fill the quarter that keep_room() keeps free.
  const std::uint32_t most = most_connections();
  Forwarding out(
      std::move(table),
      {pods, cluster, daemon_ports, std::max(most / 240, 1u), std::max(most / 16, 1u), {}, most / 16});
  const auto applied = out.table_.commit(forwarding_rules(out.options_));
  if (applied.ok()) return out;
  out.options_ = {pods, cluster, {}, 0, 0};
  COX_RETURN_IF_ERROR(out.table_.commit(forwarding_rules(out.options_)));
  log_error(
      "a pod can fill the conntrack table of this node: use a kernel that can limit connections, such as "
      "Debian's (CONFIG_NFT_CONNLIMIT, CONFIG_NFT_HASH, CONFIG_NFT_LIMIT), and restart the kubelet",
      {{"error", applied.error().message}});
  return out;
}

Result<bool> Forwarding::keep() {
  COX_ASSIGN_OR_RETURN(const bool intact, table_.intact());
  if (intact) return false;
  log_warning("another program removed the pods' packet rules: restoring them");
  COX_RETURN_IF_ERROR(table_.commit(forwarding_rules(options_)));
  return true;
}

Result<void> Forwarding::slow_down(std::uint8_t protocol) {
  if (options_.open_connections == 0) return {};  // this kernel cannot limit connections
  COX_RETURN_IF_ERROR(table_.commit(slow_down_rules(protocol)));
  return {};
}

namespace {

// conntrack keeps sending a client's datagrams to the address that got the first one, even after that address
// has gone to another pod. So the old flows must be deleted.
void forget_old_flows(const Range& pods, const HostPorts& before, const HostPorts& now) {
  const auto is_stale = [&](Address address, const Flow& flow) {
    const HostPort port{address, IPPROTO_UDP, flow.port};
    const auto wanted = now.find(port);
    return wanted == now.end() ? before.contains(port) : wanted->second.address != flow.answers;
  };
  const auto is_new = [&](Address address, const Flow& flow) {
    const HostPort port{address, IPPROTO_UDP, flow.port};
    return now.contains(port) && !before.contains(port);
  };
  const auto done = forget_udp_flows([&](const Flow& flow) {
    // A flow that is older than its host port is not translated, so its packets would be dropped.
    if (flow.answers == flow.destination)
      return (is_new(flow.destination, flow) || is_new(0, flow)) && is_own_address(flow.destination);
    return pods.contains(flow.source) && pods.contains(flow.answers) &&
           (is_stale(flow.destination, flow) || is_stale(0, flow));
  });
  if (!done.ok())
    log_warning("datagrams to a host port may still go to a pod that is gone",
                {{"error", done.error().message}});
}

}  // namespace

Result<void> Forwarding::set_host_ports(const HostPorts& ports) {
  Transaction changes;
  for (const auto& [port, pod] : options_.host_ports) {
    const auto wanted = ports.find(port);
    if (wanted == ports.end() || wanted->second != pod)
      changes.push_back(DeleteElement{"host_ports", key_of_port(port)});
    if (wanted == ports.end()) changes.push_back(DeleteElement{"published", key_of_port(port)});
  }
  for (const auto& [port, pod] : ports) {
    const auto known = options_.host_ports.find(port);
    if (known == options_.host_ports.end() || known->second != pod) changes.push_back(element(port, pod));
    if (known == options_.host_ports.end())
      changes.push_back(AddElement{"published", key_of_port(port), "", ""});
  }
  if (changes.empty()) return {};
  const HostPorts before = std::exchange(options_.host_ports, ports);
  if (!table_.commit(changes).ok())  // another program may have removed the table
    COX_RETURN_IF_ERROR(table_.commit(forwarding_rules(options_)));
  forget_old_flows(options_.pods, before, ports);
  return {};
}

void allow_hairpin(const std::string& bridge) {
  std::error_code error;
  for (const auto& port : std::filesystem::directory_iterator("/sys/class/net/" + bridge + "/brif", error))
    (void)write_setting(port.path().string() + "/hairpin_mode", "1");
}

namespace {

// Docker loads br_netfilter only when Docker needs it. By default the module filters all bridges of the
// machine, including those of virtual machines, so this function turns that default off in the
// network namespace of the kubelet.
void load_bridge_filter() {
  const std::string settings = "/proc/sys/net/bridge";
  if (std::filesystem::exists(settings)) return;
  if (run_program({"modprobe", "br_netfilter"}) != 0) {
    log_error(
        "cannot load br_netfilter, so pods cannot reach Service endpoints on the same node: run "
        "`modprobe br_netfilter` on this node, with a kernel that has this module, such as Debian's");
    return;
  }
  for (const char* packets : {"arp", "ip6", "ip"})
    (void)write_setting(settings + "/bridge-nf-call-" + packets + "tables", "0");
}

}  // namespace

void filter_bridge(const std::string& bridge) {
  const std::string path = "/sys/class/net/" + bridge + "/bridge/nf_call_iptables";
  if (read_file(path).value_or("1").starts_with("1")) return;
  load_bridge_filter();
  (void)write_setting(path, "1");
}

}  // namespace coxswain::kubelet
