#include "services/kubelet/network/pod_ports.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netinet/ip_icmp.h>
#include <signal.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <set>

#include "libs/common/files/whole_file.h"
#include "libs/common/log/log.h"
#include "libs/netfilter/conntrack.h"
#include "services/kubelet/network/inside.h"

namespace coxswain::kubelet {
namespace {

using namespace netfilter;

constexpr const char* kTable = "coxswain-kubelet";
constexpr int kBeforeTheBridge = -300, kBeforeConnections = -300;
const std::string kReservedGroup("\x01\x80\xc2\x00\x00", 5);  // LLDP, spanning tree and the like

// A row of the set `pods`: interface, hardware address, IPv4 address.
std::string row(std::uint32_t interface, const Neighbour& pod) {
  return host_order_32(interface) + pod.hardware_address + std::string(2, '\0') + key_of(pod.address);
}

// A frame with a VLAN tag matches neither IPv4 nor ARP. It would bypass the IPv4 rules on the bridge.
Rule ether_type_is(std::uint16_t type) {
  return {LoadEtherType{0}, Compare{Compare::kEqual, 0, big_endian_16(type)}};
}

// With a packet socket, a pod can ask for a checksum in the place of the destination port. The node writes it
// when it fragments the packet again, after the NetworkPolicies have allowed the original port. TCP adapts
// its segments to the path, so it needs no fragments.
Rule is_tcp_fragment() {
  const std::string none = big_endian_16(0);
  return ether_type_is(ETH_P_IP) +
         Rule{LoadField{PacketField::kIpProtocol, 0},
              Compare{Compare::kEqual, 0, std::string(1, IPPROTO_TCP)}, LoadField{PacketField::kFragment, 0},
              Bits{0, big_endian_16(0x3fff), none}, Compare{Compare::kNotEqual, 0, none}};
}

Rule belongs_to_pod(PacketField hardware_address, PacketField address) {
  return {LoadInputInterface{0}, LoadField{hardware_address, 1}, LoadField{address, 3}, InSet{"pods", 0}};
}

std::optional<std::string> parse_hardware_address(const std::string& text) {
  unsigned parts[6];
  char rest = 0;
  if (std::sscanf(text.c_str(), "%2x:%2x:%2x:%2x:%2x:%2x%c", &parts[0], &parts[1], &parts[2], &parts[3],
                  &parts[4], &parts[5], &rest) != 6) {
    return std::nullopt;
  }
  std::string out;
  for (const unsigned part : parts) out += static_cast<char>(part);
  return out;
}

bool exists(std::uint32_t interface) {
  char name[IF_NAMESIZE];
  return ::if_indextoname(interface, name) != nullptr;
}

Result<void> set_up_inside(pid_t process, const Transaction& rules) {
  return run_inside(process, [&]() -> Result<void> {
    COX_ASSIGN_OR_RETURN(Table table, Table::open(kTable));
    COX_RETURN_IF_ERROR(table.commit(rules));
    return {};
  });
}

// The conntrack entries of a deleted pod could stay for days, and count against the next pod with its
// address.
void forget_flows_of(const std::set<Address>& pods) {
  const auto forgotten = forget_flows(
      [&](const Flow& flow) { return pods.contains(flow.source) || pods.contains(flow.destination); });
  if (!forgotten.ok())
    log_warning("cannot delete the conntrack entries of a removed pod",
                {{"error", forgotten.error().message}});
}

// Clients keep sending to the MAC address of a removed pod, and the bridge would copy these frames to all
// ports. A pod needs no such copies, because its own address is pinned to its port.
void stop_flooding(std::uint32_t port) {
  char name[IF_NAMESIZE];
  if (!::if_indextoname(port, name)) return;
  const auto written = write_setting("/sys/class/net/" + std::string(name) + "/brport/unicast_flood", "0");
  if (!written.ok() && exists(port))
    log_warning("a pod can read packets for removed pods", {{"error", written.error().message}});
}

}  // namespace

Transaction pod_port_rules(const PodAddresses& pods) {
  const Rule from_pod{LoadInputInterface{0}, InSet{"pod_ports", 0}};
  const Rule accept{Verdict{Verdict::kAccept, ""}}, drop{Verdict{Verdict::kDrop, ""}};
  Transaction out{
      AddTable{}, DeleteTable{}, AddTable{}, AddSet{"pod_ports", {Part::kInterface}, {}},
      AddSet{"pods", {Part::kInterface, Part::kHardwareAddress, Part::kAddress}, {}},
      AddChain{"prerouting", Hook{Hook::kPrerouting, Hook::kFilter, kBeforeTheBridge}},
      AddChain{"input", Hook{Hook::kInput, Hook::kFilter, kBeforeTheBridge}}, AddChain{"from_pod", {}},
      AddRule{"prerouting", from_pod + Rule{Verdict{Verdict::kGoto, "from_pod"}}},
      AddRule{"from_pod", is_tcp_fragment() + drop},
      AddRule{"from_pod", ether_type_is(ETH_P_IP) +
                              belongs_to_pod(PacketField::kSender, PacketField::kSourceAddress) + accept},
      AddRule{"from_pod", ether_type_is(ETH_P_ARP) +
                              belongs_to_pod(PacketField::kSender, PacketField::kArpSenderAddress) +
                              belongs_to_pod(PacketField::kArpSender, PacketField::kArpSenderAddress) +
                              accept},
      AddRule{"from_pod", drop},
      // The bridge delivers frames for kReservedGroup to the port itself, so they bypass the hook above.
      AddRule{"input", from_pod +
                           Rule{LoadField{PacketField::kReceiverGroup, 0},
                                Compare{Compare::kEqual, 0, kReservedGroup}} +
                           drop}};
  for (const auto& [interface, pod] : pods) {
    for (Command& command : add_pod_port(interface, pod)) out.push_back(std::move(command));
  }
  return out;
}

Transaction add_pod_port(std::uint32_t interface, const Neighbour& pod) {
  return {AddElement{"pods", row(interface, pod), "", ""},
          AddElement{"pod_ports", host_order_32(interface), "", ""}};
}

Transaction remove_pod_port(std::uint32_t interface, const Neighbour& pod) {
  return {DeleteElement{"pod_ports", host_order_32(interface)}, DeleteElement{"pods", row(interface, pod)}};
}

// Without the first rule, a program could treat every address as on-link. The kernel would resolve each one
// and keep it in the neighbour table, which the whole machine shares. Multicasts and broadcasts are exempt,
// but Linux resolves the reserved addresses from 240.0.0.0 on like any other.
//
// dockerd runs a DNS server at 127.0.0.11 in each pod's network namespace. This server uses the node's memory
// and descriptors, and has no connection limit.
//
// Docker's rules for that server turn on conntrack for all connections in the pod, even on loopback. All pods
// and the node share the conntrack table.
Transaction rules_inside(const Range& pods, bool uses_docker_dns, bool own_rules) {
  std::string card = "eth0";
  card.resize(16);  // the kernel compares 16 bytes of an interface name
  const Rule to_docker = address_in(PacketField::kDestinationAddress, Range::parse("127.0.0.11/32"));
  Transaction out{AddTable{},
                  DeleteTable{},
                  AddTable{},
                  AddChain{"postrouting", Hook{Hook::kPostrouting, Hook::kFilter, 0}},
                  AddRule{"postrouting",
                          Rule{LoadOutputInterface{0}, Compare{Compare::kEqual, 0, card}} +
                              next_hop_in(pods, false) + next_hop_in(Range::parse("224.0.0.0/4"), false) +
                              Rule{LoadNextHop{0}, Compare{Compare::kNotEqual, 0, big_endian_32(0xffffffff)},
                                   Verdict{Verdict::kDrop, ""}}},
                  AddChain{"input", Hook{Hook::kInput, Hook::kFilter, 0}},
                  AddRule{"input", to_docker + protocol_is(IPPROTO_TCP) + Rule{Reject{Reject::kTcpReset}}}};
  // The kernel would look for the gateway that a redirect names, and a pod can send redirects to itself.
  // ICMP has its type in the place of the source port.
  out.push_back(AddRule{
      "input",
      protocol_is(IPPROTO_ICMP) +
          Rule{LoadField{PacketField::kSourcePort, 0}, Bits{0, big_endian_16(0xff00), big_endian_16(0)},
               Compare{Compare::kEqual, 0, big_endian_16(ICMP_REDIRECT << 8)}, Verdict{Verdict::kDrop, ""}}});
  if (!uses_docker_dns) out.push_back(AddRule{"input", to_docker + Rule{Reject{Reject::kPortUnreachable}}});
  if (uses_docker_dns || own_rules) return out;
  for (const auto& [chain, where] :
       {std::pair{"not_tracked_in", Hook::kPrerouting}, {"not_tracked_out", Hook::kOutput}}) {
    out.push_back(AddChain{chain, Hook{where, Hook::kFilter, kBeforeConnections}});
    out.push_back(AddRule{chain, Rule{DoNotTrack{}}});
  }
  return out;
}

Result<std::unique_ptr<PodPorts>> PodPorts::open(std::string bridge, bool uses_docker_dns) {
  COX_ASSIGN_OR_RETURN(Table table, Table::open(kTable, Family::kBridge));
  COX_ASSIGN_OR_RETURN(Links links, Links::open());
  std::unique_ptr<PodPorts> out(
      new PodPorts(std::move(bridge), uses_docker_dns, std::move(table), std::move(links)));
  out->adopt();
  COX_RETURN_IF_ERROR(out->table_.commit(pod_port_rules(out->pods_)));
  return out;
}

void PodPorts::adopt() {
  const auto read = table_.elements("pods", [this](const netfilter::Table::Element& element) {
    const std::string_view key = element.key;
    std::uint32_t interface = 0, address = 0;
    if (key.size() != sizeof interface + 8 + sizeof address) return;
    std::memcpy(&interface, key.data(), sizeof interface);
    std::memcpy(&address, key.data() + 12, sizeof address);
    pods_[interface] = {ntohl(address), std::string(key.substr(4, 6))};  // keep() drops deleted ports
  });
  if (!read.ok() && read.error().code != ErrorCode::kNotFound)
    log_warning("cannot read the addresses of running pods", {{"error", read.error().message}});
}

Result<std::uint32_t> PodPorts::find_port(std::uint32_t bridge, pid_t process) {
  if (bridge == 0) return make_error(ErrorCode::kNotFound, "there is no bridge " + bridge_ + " here");
  if (process <= 0 || (::kill(process, 0) != 0 && errno == ESRCH))
    return make_error(ErrorCode::kNotFound, "there is no process " + std::to_string(process) + " here");
  COX_ASSIGN_OR_RETURN(const std::vector<BridgePort> ports, links_.ports(bridge));
  COX_ASSIGN_OR_RETURN(const int name_space, links_.name_space(process));
  for (const BridgePort& port : ports) {
    if (name_space >= 0 && port.name_space == name_space) return port.interface;
  }
  return make_error(ErrorCode::kNotFound,
                    "process " + std::to_string(process) + " has no connection to the bridge " + bridge_);
}

Result<void> PodPorts::bind(pid_t process, const std::string& hardware_address, const std::string& address,
                            bool own_rules) {
  const auto hardware = parse_hardware_address(hardware_address);
  const auto ip = parse_ipv4(address.substr(0, address.find('/')));
  const Range network = Range::parse(address);
  if (!hardware || !ip || network.length == 0) {
    return make_error(ErrorCode::kInvalidArgument,
                      "the container runtime reported an invalid MAC or IP address for a pod: \"" +
                          hardware_address + "\" and \"" + address + "\"");
  }
  const Neighbour pod{*ip, *hardware};
  const std::lock_guard lock(mutex_);
  const std::uint32_t bridge = ::if_nametoindex(bridge_.c_str());
  COX_ASSIGN_OR_RETURN(const std::uint32_t port, find_port(bridge, process));
  prepare_bridge(bridge);
  const auto known = pods_.find(port);
  if (known != pods_.end() && known->second == pod) return {};
  COX_RETURN_IF_ERROR(set_up_inside(process, rules_inside(network, uses_docker_dns_, own_rules)));
  COX_RETURN_IF_ERROR(pin(bridge, port, pod));
  const bool changed = known != pods_.end();
  // The runtime can reuse an address before keep() has noticed that its pod is gone.
  const auto is_previous = [&](const auto& other) {
    return other.first != port && other.second.address == *ip;
  };
  if (std::ranges::any_of(pods_, is_previous)) forget_flows_of({*ip});
  pods_[port] = pod;
  // Another program may have removed the table.
  if (!changed && table_.commit(add_pod_port(port, pod)).ok()) return {};
  const auto made = table_.commit(pod_port_rules(pods_));
  if (made.ok()) return {};
  pods_.erase(port);
  return make_error(made.error().code, made.error().message);
}

Result<void> PodPorts::pin(std::uint32_t bridge, std::uint32_t port, const Neighbour& pod) {
  COX_RETURN_IF_ERROR(links_.pin_to_port(port, pod.hardware_address));
  stop_flooding(port);
  return links_.pin(bridge, pod);
}

// The bridge handles frames for kReservedGroup itself. Some of them bypass all hooks, unless the bridge is
// set to forward them like other frames.
void PodPorts::prepare_bridge(std::uint32_t bridge) {
  if (bridge == 0 || bridge == prepared_) return;
  constexpr const char* kAllThatCanBeForwarded = "0xfff8";
  if (!write_setting("/sys/class/net/" + bridge_ + "/bridge/group_fwd_mask", kAllThatCanBeForwarded).ok())
    log_warning("cannot set up the bridge: pods can fill its MAC address table", {{"bridge", bridge_}});
  for (const auto& [port, pod] : pods_) {
    if (!exists(port)) continue;
    if (const auto pinned = pin(bridge, port, pod); !pinned.ok())
      log_warning("cannot pin the address of a pod", {{"error", pinned.error().message}});
  }
  prepared_ = bridge;
}

Result<void> PodPorts::keep() {
  const std::lock_guard lock(mutex_);
  prepare_bridge(::if_nametoindex(bridge_.c_str()));
  Transaction changes;
  std::vector<Address> gone;
  std::erase_if(pods_, [&](const auto& entry) {
    if (exists(entry.first)) return false;
    for (Command& command : remove_pod_port(entry.first, entry.second)) changes.push_back(std::move(command));
    gone.push_back(entry.second.address);
    return true;
  });
  forget(gone);
  const bool removed = table_.commit(changes).ok();
  COX_ASSIGN_OR_RETURN(const bool intact, table_.intact());
  if (removed && intact) return {};
  log_warning("another program removed the rules for the pods' addresses: restoring them");
  COX_RETURN_IF_ERROR(table_.commit(pod_port_rules(pods_)));
  return {};
}

void PodPorts::forget(const std::vector<Address>& gone) {
  std::set<Address> free(gone.begin(), gone.end());
  for (const auto& [port, pod] : pods_) free.erase(pod.address);
  if (free.empty()) return;
  for (const Address address : free) {
    if (prepared_ == 0) break;  // there is no bridge
    const auto unpinned = links_.unpin(prepared_, address);
    if (!unpinned.ok() && unpinned.error().code != ErrorCode::kNotFound)
      log_warning("cannot free the address of a pod", {{"error", unpinned.error().message}});
  }
  forget_flows_of(free);
}

}  // namespace coxswain::kubelet
