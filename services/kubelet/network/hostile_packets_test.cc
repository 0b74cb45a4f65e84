// Tests the rules in the real kernel against packets that only a raw socket can send.
#include <catch2/catch.hpp>

#include <poll.h>

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/netfilter/conntrack.h"
#include "services/kubelet/network/forwarding.h"
#include "services/kubelet/network/pod_ports.h"
#include "services/kubelet/node/test_pods.h"

namespace coxswain::kubelet {
namespace {

constexpr const char *kVictim = "10.244.0.5", *kAttacker = "10.244.0.6", *kBridgeAddress = "10.244.0.1",
                     *kMachine = "192.0.2.10", *kNeighbour = "192.0.2.50", *kRemotePod = "10.244.1.7";
constexpr std::uint16_t kServerPort = 7002;

std::string address_bytes(const char* text) { return netfilter::key_of(parse_ipv4(text).value()); }

std::string checksum(const std::string& bytes) {  // needs an even number of bytes
  std::uint32_t sum = 0;
  for (std::size_t i = 0; i < bytes.size(); i += 2)
    sum += static_cast<std::uint8_t>(bytes[i]) * 256u + static_cast<std::uint8_t>(bytes[i + 1]);
  while (sum >> 16) sum = (sum & 0xffff) + (sum >> 16);
  return netfilter::big_endian_16(static_cast<std::uint16_t>(~sum));
}

// An IPv4 packet with a datagram to kServerPort, followed by `padding`.
std::string datagram(const char* from, const char* to, const std::string& padding = "") {
  using netfilter::big_endian_16;
  static std::uint16_t port = 40'000;  // each datagram gets a new source port, which is also its payload
  const std::string addresses = address_bytes(from) + address_bytes(to), length = big_endian_16(10);
  const std::string payload = big_endian_16(++port);
  const std::string udp = payload + big_endian_16(kServerPort) + length;
  const std::string ip = bytes_of("4500") + big_endian_16(static_cast<std::uint16_t>(30 + padding.size())) +
                         bytes_of("000000004011");
  return ip + checksum(ip + addresses) + addresses + udp +
         checksum(addresses + big_endian_16(IPPROTO_UDP) + length + udp + payload) + payload + padding;
}

sockaddr_in socket_address(const char* text, std::uint16_t port) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_port = htons(port);
  ::inet_pton(AF_INET, text, &out.sin_addr);
  return out;
}

Descriptor server_in(pid_t process) {
  Descriptor out(socket_in(process, AF_INET, SOCK_DGRAM));
  const sockaddr_in any = socket_address("0.0.0.0", kServerPort);
  REQUIRE(::bind(out.get(), reinterpret_cast<const sockaddr*>(&any), sizeof any) == 0);
  return out;
}

std::string payload_of(const std::string& packet) { return packet.substr(28, 2); }

void send_raw(const Pod& sender, const char* next_hop, const std::string& packet) {
  const Descriptor raw(socket_in(sender.process(), AF_INET, SOCK_RAW, IPPROTO_RAW));
  const sockaddr_in to = socket_address(next_hop, 0);
  REQUIRE(::sendto(raw.get(), packet.data(), packet.size(), 0, reinterpret_cast<const sockaddr*>(&to),
                   sizeof to) > 0);
}

// A node with two pods, and another machine in its network.
struct Network {
  Pod victim{"veth1", "02:42:0a:f4:00:05", kVictim}, attacker{"veth2", "02:42:0a:f4:00:06", kAttacker},
      neighbour{"veth3", "02:42:0a:f4:00:07", kNeighbour};
  Descriptor in_victim = server_in(victim.process()), in_node = server_in(::getpid());

  Network() {
    REQUIRE(
        shell("ip link set veth3 nomaster && ip addr add 192.0.2.10/24 dev veth3 && "
              "ip route add default via 192.0.2.50 && "
              "for i in all cox0 veth3; do echo 0 >/proc/sys/net/ipv4/conf/$i/rp_filter; done"));
    for (const auto& [pod, router] : {std::pair{&victim, kBridgeAddress}, {&neighbour, kMachine}})
      REQUIRE(
          shell("nsenter -t " + std::to_string(pod->process()) + " -n ip route add default via " + router));
    REQUIRE(Forwarding::set_up("10.244.0.0/24", "10.244.0.0/16", {}).ok());
    filter_bridge(kBridge);
    // No packet is lost when all links are up and all neighbours are known.
    const auto are_connected = [&] {
      return reaches(attacker.process(), victim.process(), kVictim) &&
             reaches(attacker.process(), ::getpid(), kBridgeAddress) &&
             reaches(neighbour.process(), victim.process(), kVictim);
    };
    for (int attempt = 0; !are_connected(); ++attempt) REQUIRE(attempt < 30);
  }
  ~Network() { shell("nft flush ruleset"); }

  // Checks whether a server of the victim or of the node gets the packet.
  void check_delivery(const Pod& sender, const char* next_hop, const std::string& packet,
                      bool arrives) const {
    send_raw(sender, next_hop, packet);
    check_arrival(sender, next_hop, packet, arrives);
  }

  // The kernel may deliver a packet after sendto() has returned. So this waits for the packet or, if it must
  // not arrive, for a valid one that follows it.
  void check_arrival(const Pod& sender, const char* next_hop, const std::string& packet, bool arrives) const {
    INFO("packet: " << hex_encode(packet));
    const std::string last =
        arrives ? packet : datagram(&sender == &neighbour ? kNeighbour : kAttacker, kVictim);
    if (!arrives) send_raw(sender, next_hop, last);
    std::set<std::string> received;
    while (!received.contains(payload_of(last))) {
      pollfd servers[] = {{in_victim.get(), POLLIN, 0}, {in_node.get(), POLLIN, 0}};
      REQUIRE(::poll(servers, 2, 30'000) > 0);
      for (const pollfd& server : servers)
        for (std::string payload(2, '\0'); ::recv(server.fd, payload.data(), 2, MSG_DONTWAIT) == 2;)
          received.insert(payload);
    }
    CHECK(received.contains(payload_of(packet)) == arrives);
  }
};

TEST_CASE("datagrams that conntrack considers invalid reach neither pods nor the node") {
  if (!own_network()) return;
  const Network net;
  for (const char* padding : {"", "xx"}) {
    INFO("padding: " << padding);
    const bool valid = *padding == '\0';
    net.check_delivery(net.neighbour, kMachine, datagram(kNeighbour, kVictim, padding), valid);
    net.check_delivery(net.neighbour, kMachine, datagram(kNeighbour, kMachine, padding), valid);
    net.check_delivery(net.attacker, kVictim, datagram(kAttacker, kVictim, padding), valid);
    net.check_delivery(net.attacker, kBridgeAddress, datagram(kAttacker, kMachine, padding), valid);
  }
}

TEST_CASE("a port that is published at 127.0.0.1 is for the node only") {
  if (!own_network()) return;
  const Network net;
  // Docker has such a rule for each published port.
  REQUIRE(
      shell("nft 'add table ip docker; add chain ip docker nat { type nat hook prerouting priority -100; }; "
            "add rule ip docker nat ip daddr { 127.0.0.1, 127.0.0.2, 192.0.2.9 } dnat to 10.244.0.5'"));
  for (const std::string published : {"192.0.2.9", "127.0.0.1", "127.0.0.2"}) {
    INFO(published);
    const bool open = published == "192.0.2.9";
    net.check_delivery(net.attacker, kBridgeAddress, datagram(kAttacker, published.c_str()), open);
    net.check_delivery(net.neighbour, kMachine, datagram(kNeighbour, published.c_str()), open);
  }
  CHECK(reaches(::getpid(), ::getpid(), "127.0.0.3"));
}

TEST_CASE("a neighbour cannot reach the node's servers with the forged address of a remote pod") {
  if (!own_network()) return;
  const Network net;
  net.check_delivery(net.neighbour, kMachine, datagram(kRemotePod, kMachine), false);
  // Legitimate packets: other nodes keep a pod's source address only for destinations in the cluster's range.
  net.check_delivery(net.neighbour, kMachine, datagram(kRemotePod, kVictim), true);
  net.check_delivery(net.neighbour, kMachine, datagram(kRemotePod, kBridgeAddress), true);
  // A reply to the node's own datagram is legitimate, too.
  const std::string answer = datagram(kRemotePod, kMachine);
  sockaddr_in pod = socket_address(kRemotePod, 0);
  answer.copy(reinterpret_cast<char*>(&pod.sin_port), 2, 20);
  REQUIRE(::sendto(net.in_node.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&pod), sizeof pod) == 1);
  net.check_delivery(net.neighbour, kMachine, answer, true);
}

// The kernel refuses such a packet only after conntrack has seen it.
TEST_CASE("a neighbour cannot forge a reply from the node or a pod to its own datagram") {
  if (!own_network()) return;
  const Network net;
  for (const char* server : {kMachine, kVictim}) {
    INFO(server);
    const std::string question = datagram(kNeighbour, server);
    net.check_delivery(net.neighbour, kMachine, question, true);
    std::string answer = question;  // swapping source and destination keeps the checksums valid
    answer.replace(12, 8, question.substr(16, 4) + question.substr(12, 4));
    answer.replace(20, 4, question.substr(22, 2) + question.substr(20, 2));
    net.check_delivery(net.neighbour, kMachine, answer, false);
    int answered = 0, unanswered = 0;
    const auto count = [&](const netfilter::Flow& flow) {
      if (flow.port == kServerPort && flow.source == parse_ipv4(kNeighbour))
        ++(flow.answered ? answered : unanswered);
      return false;
    };
    REQUIRE(netfilter::forget_flows(count).ok());
    CHECK(answered == 0);
    CHECK(unanswered > 0);
  }
}

TEST_CASE("an address of the node is refused as the sender, except between bridged virtual machines") {
  if (!own_network()) return;
  const Network net;
  for (const char* server : {kMachine, kVictim})
    net.check_delivery(net.neighbour, kMachine, datagram(kMachine, server), false);
  const Pod first("veth4", "02:42:0a:f4:00:08", kMachine), second("veth5", "02:42:0a:f4:00:09", "192.0.2.60");
  REQUIRE(shell(
      "ip link add br9 up type bridge && ip link set veth4 master br9 && ip link set veth5 master br9"));
  filter_bridge("br9");
  bool arrived = false;
  for (int attempt = 0; attempt < 10 && !arrived; ++attempt)
    arrived = reaches(first.process(), second.process(), "192.0.2.60");
  CHECK(arrived);
  // Such a flow would count as the node's own, and would not be deleted when the table is nearly full.
  const auto remembered = netfilter::forget_flows(
      [](const netfilter::Flow& flow) { return flow.destination == parse_ipv4("192.0.2.60"); });
  REQUIRE(remembered.ok());
  CHECK(*remembered == 0);
  CHECK(shell("ip link del br9"));
}

// Broadcasts come back through a network interface, with the node's address as their source.
TEST_CASE("the node receives its own broadcasts") {
  if (!own_network()) return;
  const Network net;
  const int on = 1;
  REQUIRE(::setsockopt(net.in_node.get(), SOL_SOCKET, SO_BROADCAST, &on, sizeof on) == 0);
  const sockaddr_in all = socket_address("192.0.2.255", kServerPort);
  REQUIRE(::sendto(net.in_node.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&all), sizeof all) == 1);
  pollfd heard{net.in_node.get(), POLLIN, 0};
  CHECK(::poll(&heard, 1, 30'000) == 1);
}

// Otherwise the neighbour's packets to that port of the node would count as replies, and go to the pod.
TEST_CASE("a pod cannot choose the source port of its masqueraded packets") {
  if (!own_network()) return;
  const Network net;
  REQUIRE(shell("echo 1 >/proc/sys/net/ipv4/ip_forward"));
  const Descriptor server = server_in(net.neighbour.process());
  int kept = 0;
  for (const std::uint16_t port : {22, 30080, 51820, 51821, 51822}) {
    const Descriptor client(socket_in(net.victim.process(), AF_INET, SOCK_DGRAM));
    const sockaddr_in from = socket_address("0.0.0.0", port), to = socket_address(kNeighbour, kServerPort);
    REQUIRE(::bind(client.get(), reinterpret_cast<const sockaddr*>(&from), sizeof from) == 0);
    REQUIRE(::sendto(client.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 1);
    pollfd arrival{server.get(), POLLIN, 0};
    REQUIRE(::poll(&arrival, 1, 30'000) == 1);
    sockaddr_in seen{};
    socklen_t size = sizeof seen;
    char byte = 0;
    REQUIRE(::recvfrom(server.get(), &byte, 1, 0, reinterpret_cast<sockaddr*>(&seen), &size) == 1);
    CHECK(ntohl(seen.sin_addr.s_addr) == parse_ipv4(kMachine));
    CHECK(ntohs(seen.sin_port) >= 32768);
    kept += ntohs(seen.sin_port) == port;
  }
  CHECK(kept < 3);  // a port may stay the same by chance
}

TEST_CASE("a pod cannot lower the node's path MTU to another machine") {
  if (!own_network()) return;
  const Network net;
  const auto icmp = [](const char* from, const char* to, const std::string& type, const std::string& rest) {
    const std::string addresses = address_bytes(from) + address_bytes(to);
    const std::string ip = bytes_of("4500") +
                           netfilter::big_endian_16(static_cast<std::uint16_t>(24 + rest.size())) +
                           bytes_of("000000004001");
    return ip + checksum(ip + addresses) + addresses + type + checksum(type + rest) + rest;
  };
  // "Fragmentation needed, 600 bytes", about an answer to a ping that the node has never sent.
  const std::string answer = icmp(kMachine, "192.0.2.77", bytes_of("0000"), bytes_of("00010001"));
  net.check_delivery(net.attacker, kBridgeAddress,
                     icmp(kAttacker, kMachine, bytes_of("0304"), bytes_of("00000258") + answer), false);
  CHECK_FALSE(shell("ip route get 192.0.2.77 | grep -q mtu"));
}

// Replaces the rules by ones with these limits for pods.
void set_limits(std::uint32_t new_connections, std::uint32_t open_connections) {
  auto table = netfilter::Table::open("coxswain-kubelet");
  REQUIRE(table.ok());
  const auto pods = netfilter::Range::parse("10.244.0.0/24");
  REQUIRE(table->commit(forwarding_rules({pods, pods, {}, new_connections, open_connections})).ok());
  REQUIRE(netfilter::forget_flows([](const netfilter::Flow&) { return true; }).ok());
}

// Deletes the victim's flows to an address, and returns their number.
std::size_t take_flows_to(const char* address) {
  const auto count = netfilter::forget_flows([&](const netfilter::Flow& flow) {
    return flow.source == parse_ipv4(kVictim) && flow.destination == parse_ipv4(address);
  });
  REQUIRE(count.ok());
  return *count;
}

void send_to(const Descriptor& socket, const sockaddr_in& to, const std::string& bytes) {
  REQUIRE(::sendto(socket.get(), bytes.data(), bytes.size(), 0, reinterpret_cast<const sockaddr*>(&to),
                   sizeof to) >= 0);
}

constexpr const char *kSyn = "02", *kAck = "10", *kSynAck = "12";
constexpr const char* kSilent = "192.0.2.77";  // sends no resets, which would end the flows

// Sends TCP segments from one port of the victim to `count` ports of kSilent.
void send_segments(const Network& net, const std::string& flags, std::uint16_t from, std::uint16_t count) {
  const Descriptor raw(socket_in(net.victim.process(), AF_INET, SOCK_RAW, IPPROTO_TCP));
  const std::string pseudo_header = address_bytes(kVictim) + address_bytes(kSilent) + bytes_of("00060014");
  for (std::uint16_t to = 1; to <= count; ++to) {
    const std::string tcp = netfilter::big_endian_16(from) + netfilter::big_endian_16(to) +
                            bytes_of("000000010000000150" + flags + "ffff");
    send_to(raw, socket_address(kSilent, 0), tcp + checksum(pseudo_header + tcp) + bytes_of("0000"));
  }
}

// The attacker broadcasts from `count` ports, and the victim's server answers each.
void answer_broadcasts(const Network& net, std::uint16_t count) {
  const Descriptor raw(socket_in(net.attacker.process(), AF_INET, SOCK_RAW, IPPROTO_UDP));
  const int on = 1;
  REQUIRE(::setsockopt(raw.get(), SOL_SOCKET, SO_BROADCAST, &on, sizeof on) == 0);
  // Without limits, one attacker stands for several.
  REQUIRE(shell("nft insert rule ip coxswain-kubelet from_pods ip saddr 10.244.0.6 accept"));
  for (std::uint16_t port = 1; port <= count; ++port) {
    send_to(raw, socket_address("10.244.0.255", 0),
            netfilter::big_endian_16(port) + netfilter::big_endian_16(kServerPort) + bytes_of("00080000"));
    pollfd heard{net.in_victim.get(), POLLIN, 0};
    REQUIRE(::poll(&heard, 1, 30'000) == 1);
    REQUIRE(::recv(heard.fd, nullptr, 0, 0) == 0);
    send_to(net.in_victim, socket_address(kAttacker, port), "x");
  }
}

// Starts 100 flows from ordinary sockets of the victim to the node, and counts those that pass the rules.
std::size_t own_flows(const Network& net, int type) {
  const sockaddr_in node = socket_address(kBridgeAddress, kServerPort);
  const Descriptor server(socket_in(::getpid(), AF_INET, SOCK_STREAM));
  REQUIRE(::bind(server.get(), reinterpret_cast<const sockaddr*>(&node), sizeof node) == 0);
  REQUIRE(::listen(server.get(), 128) == 0);
  std::vector<Descriptor> clients;
  for (int i = 0; i < 100; ++i) {
    clients.emplace_back(socket_in(net.victim.process(), AF_INET, type | SOCK_NONBLOCK));
    (void)::connect(clients.back().get(), reinterpret_cast<const sockaddr*>(&node), sizeof node);
    if (type == SOCK_DGRAM) send_to(clients.back(), node, "x");
  }
  net.check_delivery(net.attacker, kVictim, datagram(kAttacker, kVictim), true);  // waits for the kernel
  return take_flows_to(kBridgeAddress);
}

TEST_CASE("a pod's replies do not use up the limits for its own connections") {
  if (!own_network()) return;
  const bool by_rate = GENERATE(false, true), by_broadcast = GENERATE(false, true);
  CAPTURE(by_rate, by_broadcast);
  const Network net;
  set_limits(by_rate ? 200 : 100'000, by_rate ? 16'384 : 4096);
  // An ACK without a conntrack entry is what a server retransmits after a reset that only the node has seen.
  if (by_broadcast)
    answer_broadcasts(net, 6000);
  else
    send_segments(net, kAck, kServerPort, 6000);
  CHECK(own_flows(net, SOCK_DGRAM) >= 65);  // some source ports share a group of the reserve
  CHECK(own_flows(net, SOCK_STREAM) == 100);
  const std::size_t replies = take_flows_to(by_broadcast ? kAttacker : kSilent);
  CHECK(replies >= (by_broadcast ? 2000 : 1000));
  CHECK(replies < 5900);
}

TEST_CASE("a pod's SYNs are limited, and its SYN-ACKs do not count") {
  if (!own_network()) return;
  const Network net;
  for (const bool by_rate : {false, true}) {
    set_limits(by_rate ? 8 : 1000, by_rate ? 1000 : 80);
    send_segments(net, kSynAck, kServerPort, 300);
    CHECK(take_flows_to(kSilent) == 0);
    send_segments(net, kSyn, 40'000, 300);
    const std::size_t flows = take_flows_to(kSilent);
    CHECK(flows >= 60);
    CHECK(flows < 150);
  }
}

// With the default limits, a destination has twice as many ports as a pod may have open connections.
TEST_CASE("one pod cannot take all masquerade ports with SYNs and bare ACKs") {
  if (!own_network()) return;
  const Network net;
  set_limits(100'000, 256);
  send_segments(net, kSyn, 40'000, 600);
  for (std::uint16_t from = 1; from <= 20; ++from) send_segments(net, kAck, from, 50);
  const std::size_t flows = take_flows_to(kSilent);
  CHECK(flows > 280);
  CHECK(flows < 400);
}

TEST_CASE("a router cannot connect to the node with the forged address of a remote pod") {
  if (!own_network()) return;
  const Network net;
  const auto connects = [&net](const char* to, std::uint16_t port) {
    const Descriptor listener(::socket(AF_INET, SOCK_STREAM, 0));
    const sockaddr_in address = socket_address(to, port);
    REQUIRE(::bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
    REQUIRE(::listen(listener.get(), 1) == 0);
    const std::string addresses = address_bytes(kRemotePod) + address_bytes(to);
    const std::string ip = bytes_of("45000028000000004006");
    const std::string tcp =
        bytes_of("9000") + netfilter::big_endian_16(port) + bytes_of("00000001000000005002ffff");
    const std::string packet = ip + checksum(ip + addresses) + addresses + tcp +
                               checksum(addresses + bytes_of("00060014") + tcp) + bytes_of("0000");
    net.check_delivery(net.neighbour, kMachine, packet, false);  // waits until the node has handled it
    const auto is_forged = [](const netfilter::Flow& flow) { return flow.source == parse_ipv4(kRemotePod); };
    return netfilter::forget_flows(is_forged).value() > 0;
  };
  CHECK_FALSE(connects(kMachine, 653));
  CHECK(connects(kBridgeAddress, 653));
  CHECK(connects(kMachine, 22));
}

TEST_CASE("the node connects to a remote pod, although packets from such addresses may be forged") {
  if (!own_network()) return;
  const Network net;
  REQUIRE(shell("nsenter -t " + std::to_string(net.neighbour.process()) +
                " -n sh -c 'ip link set lo up && ip addr add " + kRemotePod + "/32 dev lo'"));
  const sockaddr_in address = socket_address(kRemotePod, 8080);
  const Descriptor listener(socket_in(net.neighbour.process(), AF_INET, SOCK_STREAM));
  REQUIRE(::bind(listener.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
  REQUIRE(::listen(listener.get(), 1) == 0);
  const Descriptor client(::socket(AF_INET, SOCK_STREAM, 0));
  const timeval patience{.tv_sec = 10};
  REQUIRE(::setsockopt(client.get(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience) == 0);
  CHECK(::connect(client.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0);
}

TEST_CASE("a neighbour cannot occupy masquerade ports with TCP segments in broadcast frames") {
  if (!own_network()) return;
  const Network net;
  const std::string addresses = address_bytes(kSilent) + address_bytes(kMachine);
  const std::string ip = bytes_of("45000028000000004006");
  for (const std::string receiver : {"ffffffffffff", "01005e000001"}) {
    for (const std::string flags : {kSyn, kAck}) {
      CAPTURE(receiver, flags);
      const std::string tcp = bytes_of("01bb9000000000010000000150" + flags + "ffff");
      const std::string packet = ip + checksum(ip + addresses) + addresses + tcp +
                                 checksum(addresses + bytes_of("00060014") + tcp) + bytes_of("0000");
      net.neighbour.send(receiver + "02420af400070800" + hex_encode(packet));
      net.check_arrival(net.neighbour, kMachine, packet, false);
      const auto is_forged = [](const netfilter::Flow& flow) { return flow.source == parse_ipv4(kSilent); };
      CHECK(netfilter::forget_flows(is_forged).value() == 0);
    }
  }
}

TEST_CASE("the node's flows to a pod are deleted with the pod") {
  if (!own_network()) return;
  const Network net;
  auto ports = PodPorts::open(kBridge);
  REQUIRE(ports.ok());
  {
    const Pod gone("veth4", "02:42:0a:f4:00:08", "10.244.0.8");
    REQUIRE((*ports)->bind(gone.process(), "02:42:0a:f4:00:08", "10.244.0.8/24").ok());
    for (const char* pod : {"10.244.0.8", kVictim}) send_to(net.in_node, socket_address(pod, 7003), "x");
  }
  REQUIRE((*ports)->keep().ok());
  std::set<std::string> left;
  const auto note = [&](const netfilter::Flow& flow) {
    if (flow.port == 7003) left.insert(ipv4_text(flow.destination));
    return false;
  };
  REQUIRE(netfilter::forget_flows(note).ok());
  CHECK(left == std::set<std::string>{kVictim});
}

TEST_CASE("a pod's packets without ports are limited, too") {
  if (!own_network()) return;
  const Network net;
  for (const char* payload : {"", "xx"}) {
    set_limits(1000, 16);
    for (int protocol = 150; protocol < 250; ++protocol)
      send_to(Descriptor(socket_in(net.victim.process(), AF_INET, SOCK_RAW, protocol)),
              socket_address(kBridgeAddress, 0), payload);
    const std::size_t flows = take_flows_to(kBridgeAddress);
    CHECK(flows > 0);
    CHECK(flows < 50);
  }
  CHECK(shell("nft list table ip coxswain-kubelet | unshare --net nft -f -"));
}

TEST_CASE("a pod cannot become the IPv6 router of the node or of another pod") {
  if (!own_network()) return;
  if (::access("/proc/sys/net/ipv6", F_OK) != 0) {
    WARN("SKIPPED: no IPv6");
    return;
  }
  const Network net;
  const std::string in_victim = "nsenter -t " + std::to_string(net.victim.process()) + " -n ";
  const std::string accept =
      "sh -c 'for i in /proc/sys/net/ipv6/conf/*; do echo 0 >$i/disable_ipv6; echo 2 >$i/accept_ra; done'";
  REQUIRE(shell(accept + " && " + in_victim + accept));
  // Advertises the router fe80::ID to all, and returns how many of the node and the victim use it.
  const auto advertise = [&](const std::string& id) {
    const std::string addresses = "fe80000000000000000000000000" + id + "ff020000000000000000000000000001";
    const std::string rest = "400007080000000000000000";
    net.attacker.send("33330000000102420af4000686dd6000000000103aff" + addresses + "8600" +
                      hex_encode(checksum(bytes_of(addresses + "0010003a8600" + rest))) + rest);
    net.check_delivery(net.attacker, kVictim, datagram(kAttacker, kVictim), true);
    const std::string uses = "ip -6 route | grep -q 'via fe80::" + id + "'";
    return shell(uses) + shell(in_victim + uses);
  };
  for (int attempt = 0; advertise("aaaa") != 2; ++attempt)
    REQUIRE(attempt < 1000);  // it works without the rules
  auto ports = PodPorts::open(kBridge);
  REQUIRE(ports.ok());
  REQUIRE((*ports)->bind(net.attacker.process(), "02:42:0a:f4:00:06", "10.244.0.6/24").ok());
  CHECK(advertise("bbbb") == 0);
  CHECK(shell("ip -6 route flush default"));
}

// A tagged frame would bypass the IPv4 rules on the bridge, and the receiver ignores the tag of VLAN 0.
TEST_CASE("a pod can send UDP in fragments, but not TCP") {
  if (!own_network()) return;
  const Network net;
  auto ports = PodPorts::open(kBridge);
  REQUIRE(ports.ok());
  REQUIRE((*ports)->bind(net.attacker.process(), "02:42:0a:f4:00:06", "10.244.0.6/24").ok());
  for (const auto& [protocol, number] : {std::pair{"11", IPPROTO_UDP}, {"06", IPPROTO_TCP}}) {
    const Descriptor receiver(socket_in(net.victim.process(), AF_INET, SOCK_RAW, number));
    // As TCP, this is a SYN. As UDP, it is a datagram of 40 bytes without a checksum.
    const std::string addresses = address_bytes(kAttacker) + address_bytes(kVictim);
    std::string segment = bytes_of("9c401b5b00280000000000005002ffff00000000") + std::string(20, '\0');
    segment.replace(16, 2, checksum(addresses + bytes_of("00060028") + segment));
    for (const auto& [place, part] :
         {std::pair{"2000", segment.substr(0, 32)}, {"0004", segment.substr(32)}}) {
      const std::string ip = bytes_of("4500") +
                             netfilter::big_endian_16(static_cast<std::uint16_t>(20 + part.size())) +
                             bytes_of(std::string("0001") + place + "40" + protocol);
      net.attacker.send("02420af4000502420af400060800" +
                        hex_encode(ip + checksum(ip + addresses) + addresses + part));
    }
    pollfd waiting{receiver.get(), POLLIN, 0};
    CHECK(::poll(&waiting, 1, number == IPPROTO_UDP ? 30'000 : 300) == (number == IPPROTO_UDP ? 1 : 0));
  }
}

TEST_CASE("a pod cannot hide a packet behind a VLAN tag") {
  if (!own_network()) return;
  const Network net;
  auto ports = PodPorts::open(kBridge);
  REQUIRE(ports.ok());
  REQUIRE((*ports)->bind(net.attacker.process(), "02:42:0a:f4:00:06", "10.244.0.6/24").ok());
  for (const std::string tag : {"", "81000000", "88a80000"}) {
    INFO("tag: " << tag);
    const std::string packet = datagram(kAttacker, kVictim);
    net.attacker.send("02420af4000502420af40006" + tag + "0800" + hex_encode(packet));
    net.check_arrival(net.attacker, kVictim, packet, tag.empty());
  }
}

}  // namespace
}  // namespace coxswain::kubelet
