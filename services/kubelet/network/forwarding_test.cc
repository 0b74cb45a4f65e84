#include "services/kubelet/network/forwarding.h"

#include <catch2/catch.hpp>

#include <poll.h>

#include <cstdlib>
#include <map>
#include <vector>

#include "libs/netfilter/conntrack.h"
#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/node/test_pods.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

// Counts the conntrack entries from `client` to `port`.
int remembered(const char* client, std::uint16_t port) {
  int out = 0;
  const auto read = netfilter::forget_flows([&](const netfilter::Flow& flow) {
    out += flow.source == parse_ipv4(client) && flow.port == port;
    return false;
  });
  REQUIRE(read.ok());
  return out;
}

// Connects this process to itself, and counts the resulting conntrack entries.
int remembered_for_loopback(std::uint16_t port) {
  const int server = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0),
            client = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in where{};
  where.sin_family = AF_INET;
  where.sin_port = htons(port);
  where.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  REQUIRE(::bind(server, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  REQUIRE(::listen(server, 1) == 0);
  REQUIRE(::connect(client, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  const int more = remembered("127.0.0.1", port);
  ::close(client);
  ::close(server);
  return more;
}

// Sends `count` datagrams to a port, each from a different source port, and counts the conntrack entries.
int remembered_for_pod(const Pod& pod, const char* address, std::uint16_t port, int count) {
  sockaddr_in where{};
  where.sin_family = AF_INET;
  where.sin_port = htons(port);
  ::inet_pton(AF_INET, "10.244.0.1", &where.sin_addr);
  std::vector<int> sockets;  // kept open, so that the kernel does not reuse their ports
  for (int i = 0; i < count; ++i) {
    sockets.push_back(socket_in(pod.process(), AF_INET, SOCK_DGRAM));
    ::sendto(sockets.back(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where);
  }
  for (const int socket : sockets) ::close(socket);
  return remembered(address, port);
}

// Like remembered_for_pod(), but sends from one source port to `count` ports, starting at `first`.
int remembered_from_one_port(const Pod& pod, const char* address, std::uint16_t first, int count) {
  const int socket = socket_in(pod.process(), AF_INET, SOCK_DGRAM);
  sockaddr_in where{};
  where.sin_family = AF_INET;
  ::inet_pton(AF_INET, "10.244.0.1", &where.sin_addr);
  int out = 0;
  for (int i = 0; i < count; ++i) {
    where.sin_port = htons(static_cast<std::uint16_t>(first + i));
    ::sendto(socket, "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where);
  }
  for (int i = 0; i < count; ++i) out += remembered(address, static_cast<std::uint16_t>(first + i));
  ::close(socket);
  return out;
}

}  // namespace

TEST_CASE("no pod fills the conntrack table, and local daemons need no entries in it") {
  if (!own_network()) return;
  auto table = netfilter::Table::open("coxswain-kubelet");
  REQUIRE(table.ok());
  const auto limit = [&](std::uint32_t new_connections, std::uint32_t open_connections) {
    const auto set = table->commit(forwarding_rules({netfilter::Range::parse("10.244.0.0/24"),
                                                     netfilter::Range::parse("10.244.0.0/16"),
                                                     {6443},
                                                     new_connections,
                                                     open_connections}));
    if (!set.ok()) FAIL(set.error().message);
  };
  limit(10, 1000);
  if (std::getenv("PRINT_RULES")) shell("nft list ruleset");
  CHECK(remembered_for_loopback(7443) == 1);
  CHECK(remembered_for_loopback(6443) == 0);
  CHECK(reaches(::getpid(), ::getpid(), "10.244.0.1"));  // the node reaches its own bridge address
  const Pod greedy("veth1", "02:42:0a:f4:00:05", "10.244.0.5"),
      other("veth2", "02:42:0a:f4:00:06", "10.244.0.6");
  const int fast = remembered_for_pod(greedy, "10.244.0.5", 1001, 300);
  CHECK(fast >= 100);
  CHECK(fast < 200);
  CHECK(remembered_for_pod(other, "10.244.0.6", 1001, 50) == 50);
  limit(1000, 80);
  const int many = remembered_for_pod(greedy, "10.244.0.5", 1002, 300);
  CHECK(many >= 60);
  CHECK(many < 140);  // the reserve adds 40
  CHECK(remembered_for_pod(other, "10.244.0.6", 1002, 10) == 10);
  const Pod neighbour("veth3", "02:42:0a:f4:00:07", "10.244.0.7");
  CHECK(remembered_for_pod(neighbour, "10.244.0.7", 1003, 10) == 10);
  limit(1000, 80);
  const int peers = remembered_from_one_port(other, "10.244.0.6", 2001, 300);
  CHECK(peers >= 60);
  CHECK(peers < 140);
  // The sender leaves the bridge, but keeps its pod address. It sends to the bridge's hardware address,
  // because the kernel would otherwise drop its packets before any rule sees them.
  REQUIRE(shell("ip link set veth3 nomaster && ip link set veth3 address 02:42:0a:f4:00:01"));
  CHECK(remembered_for_pod(neighbour, "10.244.0.7", 1004, 10) == 0);
}

TEST_CASE("the limit counts an unanswered connection once, not once per packet") {
  if (!own_network()) return;
  auto table = netfilter::Table::open("coxswain-kubelet");
  REQUIRE(table.ok());
  const auto pods = netfilter::Range::parse("10.244.0.0/24");
  REQUIRE(table->commit(forwarding_rules({pods, pods, {}, 10, 1000})).ok());
  const Pod pod("veth1", "02:42:0a:f4:00:05", "10.244.0.5");
  const int server = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0),
            client = socket_in(pod.process(), AF_INET, SOCK_DGRAM);
  sockaddr_in where{};
  where.sin_family = AF_INET;
  where.sin_port = htons(8125);
  ::inet_pton(AF_INET, "10.244.0.1", &where.sin_addr);
  REQUIRE(::bind(server, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  int arrived = 0;
  for (int i = 0; i < 300; ++i) {
    ::sendto(client, "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where);
    char byte = 0;
    const timeval patience{.tv_sec = 0, .tv_usec = 100'000};
    ::setsockopt(server, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    if (::recv(server, &byte, 1, 0) != 1) break;
    ++arrived;
  }
  CHECK(arrived == 300);
  ::close(client);
  ::close(server);
}

TEST_CASE("nft prints the rules while pods have connections, also after an upgrade") {
  if (!own_network()) return;
  auto table = netfilter::Table::open("coxswain-kubelet");
  REQUIRE(table.ok());
  // An earlier release has left a set of this name, whose key has another type.
  using netfilter::Part;
  REQUIRE(
      table
          ->commit({netfilter::AddTable{}, netfilter::DeleteTable{}, netfilter::AddTable{},
                    netfilter::AddSet{"open_connections", {Part::kAddress, Part::kPort}, {}, true, false}})
          .ok());
  REQUIRE(Forwarding::set_up("10.244.0.0/24", "10.244.0.0/16", {6443}).ok());
  const Pod pod("veth1", "02:42:0a:f4:00:05", "10.244.0.5");
  for (int attempt = 0; !reaches(pod.process(), ::getpid(), "10.244.0.1"); ++attempt) REQUIRE(attempt < 30);
  REQUIRE(remembered_for_pod(pod, "10.244.0.5", 1005, 50) == 50);
  CHECK(shell("nft list tables >/dev/null"));
  CHECK(shell("nft list set ip coxswain-kubelet open_others | grep -q 10.244.0.5"));
  CHECK(shell("nft list ruleset >/dev/null"));
  // Administrators save their firewall by listing the ruleset with nft. One line that nft cannot parse keeps
  // the whole saved ruleset from loading.
  CHECK(shell("nft list table ip coxswain-kubelet | unshare --net nft -f -"));
  if (std::getenv("PRINT_RULES")) shell("nft list ruleset");
}

// A container runtime would forward these connections through a helper process, using a host port for each.
TEST_CASE("pods reach the host ports of pods on their node, without the container runtime") {
  if (!own_network()) return;
  shell("echo 1 >/proc/sys/net/ipv4/ip_forward");
  auto forwarding = Forwarding::set_up("10.244.0.0/24", "10.244.0.0/16", {});
  if (!forwarding.ok()) FAIL(forwarding.error().message);
  const Pod server("veth1", "02:42:0a:f4:00:05", "10.244.0.5"),
      client("veth2", "02:42:0a:f4:00:06", "10.244.0.6");
  for (const Pod* pod : {&server, &client})
    REQUIRE(
        shell("nsenter -t " + std::to_string(pod->process()) + " -n ip route add default via 10.244.0.1"));
  ObservedContainer sandbox;
  sandbox.ip = "10.244.0.5";
  sandbox.ports = {
      {53, 5353, "udp", "0.0.0.0"}, {54, 5354, "udp", "10.244.0.1"}, {54, 5355, "udp", "192.0.2.1"}};
  const HostPorts ports = host_ports_of(sandbox);
  const auto address = [](const char* text, std::uint16_t number) {
    sockaddr_in out{};
    out.sin_family = AF_INET;
    out.sin_port = htons(number);
    ::inet_pton(AF_INET, text, &out.sin_addr);
    return out;
  };
  std::map<int, int> listening;  // the pod's own ports, by socket
  for (const std::uint16_t own : {53, 54}) {
    const int socket = socket_in(server.process(), AF_INET, SOCK_DGRAM);
    const sockaddr_in any = address("0.0.0.0", own);
    REQUIRE(::bind(socket, reinterpret_cast<const sockaddr*>(&any), sizeof any) == 0);
    listening[socket] = own;
  }
  // Returns the pod port that receives and answers a datagram to a port of the node, or 0.
  const auto answer_to = [&](int asking) {
    REQUIRE(::send(asking, "x", 1, 0) == 1);
    int out = 0;
    const auto arrives = [](int socket) {
      pollfd wait{socket, POLLIN, 0};
      return ::poll(&wait, 1, 200) == 1;
    };
    for (const auto& [socket, own] : listening) {
      if (!arrives(socket)) continue;
      sockaddr_in sender{};
      socklen_t size = sizeof sender;
      char byte = 0;
      REQUIRE(::recvfrom(socket, &byte, 1, 0, reinterpret_cast<sockaddr*>(&sender), &size) == 1);
      ::sendto(socket, "y", 1, 0, reinterpret_cast<const sockaddr*>(&sender), size);
      if (arrives(asking) && ::recv(asking, &byte, 1, 0) == 1) out = own;
    }
    return out;
  };
  const auto client_of = [&](const Pod& from, std::uint16_t port) {
    const int asking = socket_in(from.process(), AF_INET, SOCK_DGRAM);
    const sockaddr_in node = address("10.244.0.1", port);
    REQUIRE(::connect(asking, reinterpret_cast<const sockaddr*>(&node), sizeof node) == 0);
    return asking;
  };
  const auto answer = [&](const Pod& from, std::uint16_t port) {
    const int asking = client_of(from, port);
    const int out = answer_to(asking);
    ::close(asking);
    return out;
  };
  CHECK(answer(client, 5353) == 0);
  REQUIRE(forwarding->set_host_ports(ports).ok());
  if (std::getenv("PRINT_RULES")) shell("nft list ruleset");
  CHECK(answer(client, 5353) == 53);
  CHECK(answer(client, 5354) == 54);
  CHECK(answer(client, 5355) == 0);  // this host port is bound to another address
  allow_hairpin(kBridge);
  filter_bridge(kBridge);
  CHECK(answer(server, 5353) == 53);  // the pod reaches its own host port
  CHECK(shell("grep -q 1 /sys/class/net/cox0/bridge/nf_call_iptables"));
  REQUIRE(shell("nft delete table ip coxswain-kubelet"));
  REQUIRE(forwarding->keep().ok());
  CHECK(answer(client, 5354) == 54);
  REQUIRE(forwarding->set_host_ports({{ports.begin()->first, {parse_ipv4("10.244.0.5").value(), 54}}}).ok());
  CHECK(answer(client, 5353) == 54);
  const int same_client = client_of(client, 5353);
  CHECK(answer_to(same_client) == 54);
  REQUIRE(forwarding->set_host_ports({}).ok());
  CHECK(answer(client, 5353) == 0);
  CHECK(answer_to(same_client) == 0);  // the existing flow no longer reaches the old pod
  ::close(same_client);
  for (const auto& [socket, own] : listening) ::close(socket);
}

TEST_CASE("no untranslated packet reaches the runtime's proxy for a host port") {
  if (!own_network()) return;
  auto forwarding = Forwarding::set_up("10.244.0.0/24", "10.244.0.0/16", {});
  if (!forwarding.ok()) FAIL(forwarding.error().message);
  const Pod client("veth2", "02:42:0a:f4:00:06", "10.244.0.6");
  const Descriptor proxy(::socket(AF_INET, SOCK_DGRAM, 0)),
      sender(socket_in(client.process(), AF_INET, SOCK_DGRAM));
  sockaddr_in place{.sin_family = AF_INET, .sin_port = htons(5353)};
  REQUIRE(::bind(proxy.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place) == 0);
  place.sin_addr.s_addr = htonl(parse_ipv4("10.244.0.255").value());
  const int yes = 1;
  REQUIRE(::setsockopt(sender.get(), SOL_SOCKET, SO_BROADCAST, &yes, sizeof yes) == 0);
  const auto arrives = [&](int tries) {
    char byte = 0;
    while (::recv(proxy.get(), &byte, 1, MSG_DONTWAIT) == 1) continue;
    for (pollfd wait{proxy.get(), POLLIN, 0}; tries > 0; --tries) {
      ::sendto(sender.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&place), sizeof place);
      if (::poll(&wait, 1, 100) == 1) return true;
    }
    return false;
  };
  CHECK(arrives(300));
  REQUIRE(
      forwarding->set_host_ports({{{0, IPPROTO_UDP, 5353}, {parse_ipv4("10.244.0.5").value(), 53}}}).ok());
  CHECK_FALSE(arrives(3));
  REQUIRE(forwarding->set_host_ports({}).ok());
  CHECK(arrives(300));
}

TEST_CASE("pods reach the outside even if the kernel does not support connection limits") {
  const auto pods = netfilter::Range::parse("10.244.0.0/24");
  const netfilter::Transaction rules = forwarding_rules({pods, pods, {6443}, 0, 0});
  bool masquerades = false;
  for (const auto& command : rules) {
    const std::string text = netfilter::to_string(command);
    INFO(text);
    masquerades = masquerades || text.contains("masquerade");
    const auto* set = std::get_if<netfilter::AddSet>(&command);
    CHECK((!set || set->name == "host_ports" || set->name == "published"));
  }
  CHECK(masquerades);
}

TEST_CASE("the first address of a node's range belongs to its bridge") {
  CHECK(first_address("10.244.3.0/24") == "10.244.3.1");
  CHECK(first_address("10.244.3.77/24") == "10.244.3.1");
  for (const char* wrong :
       {"", "10.244.3.0", "10.244.3.0/30", "10.0.0.0/7", "10.244.3.0/24/1", "fd00::/64"}) {
    INFO(wrong);
    CHECK_FALSE(first_address(wrong));
  }
}

TEST_CASE("the masquerade rules are restored when another program removes them") {
  if (!own_network()) return;
  const auto masquerades = [] {
    return std::system(
               "nft list table ip coxswain-kubelet 2>/dev/null | "
               "grep -q 'ip saddr 10.244.3.0/24 oifname != \"cox0\" goto hide_source'") == 0;
  };
  CHECK_FALSE(Forwarding::set_up("10.244.3.0/24", "; flush ruleset", {}).ok());
  auto forwarding = Forwarding::set_up("10.244.3.0/24", "10.244.0.0/16", {6443});
  if (!forwarding.ok()) FAIL(forwarding.error().message);
  CHECK(masquerades());
  for (const char* command :
       {"nft flush ruleset", "nft delete table ip coxswain-kubelet", "nft flush table ip coxswain-kubelet"}) {
    INFO(command);
    REQUIRE(std::system(command) == 0);
    CHECK_FALSE(masquerades());
    CHECK(forwarding->keep().ok());
    CHECK(masquerades());
  }
}
