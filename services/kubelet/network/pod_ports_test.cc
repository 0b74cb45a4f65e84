// These tests use the real kernel, with two pods and the bridge in a private network namespace.
#include "services/kubelet/network/pod_ports.h"

#include <catch2/catch.hpp>
#include <linux/if_ether.h>
#include <netinet/ip_icmp.h>
#include <unistd.h>

#include <cstdlib>

#include "libs/common/files/descriptor.h"
#include "libs/netfilter/conntrack.h"
#include "services/kubelet/node/test_pods.h"

using namespace coxswain;
using namespace coxswain::kubelet;

namespace {

const std::string kNodeMac = "02420af40001", kMac = "02420af40005", kOtherMac = "02420af40006";

std::string neighbour(const std::string& address) {
  return "ip neigh show " + address + " dev cox0 | grep -q ";
}
bool bridge_knows(const std::string& mac) { return shell("bridge fdb show br cox0 | grep -q " + mac); }
std::string arp_answer(const std::string& mac, const std::string& address) {
  return kNodeMac + mac + "0806" + "0001080006040002" + mac + address + kNodeMac + "0af40001";
}

}  // namespace

TEST_CASE("a pod sends with its own addresses only") {
  if (!own_network()) return;
  auto opened = PodPorts::open("cox0");
  if (!opened.ok()) FAIL(opened.error().message);
  PodPorts& ports = **opened;
  const Pod victim("veth1", "02:42:0a:f4:00:05", "10.244.0.5"),
      thief("veth2", "02:42:0a:f4:00:06", "10.244.0.6");
  // The bridge learns the source addresses of these frames while their port belongs to no pod. The kernel
  // enables a new port of a bridge a moment after its link is up, and drops frames until then.
  const auto learns_both = [&] {
    thief.send(kNodeMac + "0200000000aa" + "88b5");
    thief.send(std::string("0180c200000e") + "0200000000bb" + "88cc");
    return bridge_knows("02:00:00:00:00:aa") && bridge_knows("02:00:00:00:00:bb");
  };
  bool learned = false;
  for (int attempt = 0; attempt < 300 && !(learned = learns_both()); ++attempt) shell("sleep 0.1");
  CHECK(learned);
  for (const auto& [pod, last] : {std::pair{&victim, "5"}, {&thief, "6"}}) {
    const auto bound = ports.bind(pod->process(), "02:42:0a:f4:00:0" + std::string(last),
                                  "10.244.0." + std::string(last) + "/24");
    if (!bound.ok()) FAIL(bound.error().message);
  }
  if (std::getenv("PRINT_RULES")) shell("nft list ruleset");

  SECTION("what it is for works") {
    CHECK(reaches(thief.process(), victim.process(), "10.244.0.5"));
    CHECK(reaches(thief.process(), ::getpid(), "10.244.0.1"));
    CHECK(reaches(::getpid(), victim.process(), "10.244.0.5"));
  }
  SECTION("no other pod gets what is sent to a silent one") {
    CHECK(shell("bridge fdb show br cox0 | grep -q '02:42:0a:f4:00:05 dev veth1 master cox0 static'"));
  }
  SECTION("no other pod gets what is sent to a removed one") {
    const int sniffer = socket_in(thief.process(), AF_PACKET, SOCK_DGRAM, htons(ETH_P_IP));
    REQUIRE(shell("ip link del veth1 && bash -c 'echo secret >/dev/udp/10.244.0.5/9'"));
    CHECK(reaches(::getpid(), thief.process(), "10.244.0.6"));
    for (std::string packet(100, '\0'); ::recv(sniffer, packet.data(), packet.size(), MSG_DONTWAIT) > 0;)
      CHECK(!packet.contains("secret"));
    ::close(sniffer);
  }
  SECTION("it inherits no conntrack entries from the previous pod with its address") {
    REQUIRE(
        shell("nft 'add table ip track; add chain ip track input { type filter hook input priority 0; }; "
              "add rule ip track input ct state new'"));
    const auto has_flows = [](const char* address) {
      bool found = false;
      const auto look = [&](const netfilter::Flow& flow) {
        found |= flow.source == parse_ipv4(address);
        return false;
      };
      REQUIRE(netfilter::forget_flows(look).ok());
      return found;
    };
    for (const Pod* pod : {&victim, &thief}) CHECK(reaches(pod->process(), ::getpid(), "10.244.0.1"));
    REQUIRE(shell("ip link del veth2"));
    const Pod next("veth3", "02:42:0a:f4:00:06", "10.244.0.6");
    CHECK(has_flows("10.244.0.6"));
    CHECK(ports.bind(next.process(), "02:42:0a:f4:00:06", "10.244.0.6/24").ok());
    CHECK_FALSE(has_flows("10.244.0.6"));
    CHECK(has_flows("10.244.0.5"));
    CHECK(shell("nft delete table ip track"));
  }
  SECTION("it cannot take the address of another one") {
    thief.send(arp_answer(kOtherMac, "0af40005"));
    thief.send(arp_answer(kMac, "0af40005"));
    CHECK(shell(neighbour("10.244.0.5") + "'02:42:0a:f4:00:05 PERMANENT'"));
    CHECK(reaches(::getpid(), victim.process(), "10.244.0.5"));
    // Nor can a pod claim an address that is not assigned yet.
    thief.send(arp_answer(kOtherMac, "0af40007"));
    CHECK_FALSE(shell(neighbour("10.244.0.7") + "02:42"));
  }
  SECTION("the bridge learns nothing from forged frames") {
    thief.send(kNodeMac + "020000000001" + "88b5");
    thief.send(
        "0180c200000e"
        "020000000002"
        "88cc");
    thief.send(
        "0180c2000002"
        "020000000003"
        "8809");
    thief.send(
        "0180c2000000"
        "020000000004"
        "0027");
    thief.send(kNodeMac + "020000000005" +
               "0800450000140000000040110000"
               "0af400060af40001");
    for (const char* mac : {"02:00:00:00:00:01", "02:00:00:00:00:02", "02:00:00:00:00:03",
                            "02:00:00:00:00:04", "02:00:00:00:00:05"}) {
      INFO(mac);
      CHECK_FALSE(bridge_knows(mac));
    }
  }
  SECTION("it does not reach Docker's own DNS server, which listens in each pod") {
    CHECK_FALSE(reaches(thief.process(), thief.process(), "127.0.0.11"));
    CHECK(reaches(thief.process(), thief.process(), "127.0.0.12"));
  }
  SECTION(
      "its own network takes no places in the table of connections, unless it may have rules of its own") {
    const Pod gateway("veth3", "02:42:0a:f4:00:07", "10.244.0.7");
    CHECK(ports.bind(gateway.process(), "02:42:0a:f4:00:07", "10.244.0.7/24", true).ok());
    for (const auto& [pod, address, tracked] :
         {std::tuple{&thief, "10.244.0.6", false}, {&gateway, "10.244.0.7", true}}) {
      const std::string inside = "nsenter -t " + std::to_string(pod->process()) + " -n ";
      REQUIRE(shell(inside + "iptables -t nat -A OUTPUT -d 127.0.0.11 -p udp --dport 53 "
                             "-j DNAT --to-destination 127.0.0.11:5300"));
      CHECK(reaches(pod->process(), pod->process(), address));
      CHECK(reaches(pod->process(), victim.process(), "10.244.0.5"));
      CHECK(shell(inside + "grep -qx 0 /proc/sys/net/netfilter/nf_conntrack_count") != tracked);
    }
  }
  SECTION("it follows no redirect that it sends to itself") {
    const std::string in_pod = "nsenter -t " + std::to_string(thief.process()) + " -n ";
    REQUIRE(shell(in_pod + "ip link set lo up"));
    const Descriptor raw(socket_in(thief.process(), AF_INET, SOCK_RAW, IPPROTO_ICMP));
    const sockaddr_in own{AF_INET, 0, {htonl(0x0af40006)}, {}};
    // The socket gets its own message if the rules let it in.
    for (const char type : {ICMP_REDIRECT, ICMP_ECHOREPLY}) {
      const std::string message = std::string{type, 1} + std::string(6, '\0');
      ::sendto(raw.get(), message.data(), message.size(), 0, reinterpret_cast<const sockaddr*>(&own),
               sizeof own);
    }
    char packet[28] = {};
    REQUIRE(::recv(raw.get(), packet, sizeof packet, 0) == sizeof packet);
    CHECK(packet[20] == ICMP_ECHOREPLY);
  }
  SECTION("it looks for no neighbours that cannot be there") {
    const int socket = socket_in(thief.process(), AF_INET, SOCK_DGRAM);
    REQUIRE(::setsockopt(socket, SOL_SOCKET, SO_BINDTODEVICE, "eth0", 5) == 0);
    const auto look_for = [&](const char* address) {
      sockaddr_in where{};
      where.sin_family = AF_INET;
      where.sin_port = htons(9);
      ::inet_pton(AF_INET, address, &where.sin_addr);
      ::sendto(socket, "x", 1, MSG_DONTROUTE, reinterpret_cast<const sockaddr*>(&where), sizeof where);
      return shell("nsenter -t " + std::to_string(thief.process()) + " -n ip neigh show " + address +
                   " | grep -q eth0");
    };
    CHECK(look_for("10.244.0.77"));
    CHECK_FALSE(look_for("203.0.113.5"));
    CHECK_FALSE(look_for("10.244.1.5"));
    CHECK_FALSE(look_for("240.0.0.1"));
    CHECK_FALSE(look_for("255.255.255.254"));
    const int on = 1;
    REQUIRE(::setsockopt(socket, SOL_SOCKET, SO_BROADCAST, &on, sizeof on) == 0);
    for (const std::uint32_t many : {INADDR_BROADCAST, INADDR_ALLHOSTS_GROUP}) {
      const sockaddr_in where{AF_INET, htons(9), {htonl(many)}, {}};
      CHECK(::sendto(socket, "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where) == 1);
    }
    ::close(socket);
  }
  SECTION("the rules come back, and stay while the kubelet restarts") {
    REQUIRE(shell("nft flush ruleset"));
    CHECK(ports.keep().ok());
    thief.send(kNodeMac + "020000000006" + "88b5");
    CHECK_FALSE(bridge_knows("02:00:00:00:00:06"));
    opened->reset();
    thief.send(kNodeMac + "020000000007" + "88b5");
    CHECK_FALSE(bridge_knows("02:00:00:00:00:07"));
    opened = PodPorts::open("cox0");
    REQUIRE(opened.ok());
    thief.send(kNodeMac + "020000000008" + "88b5");
    CHECK_FALSE(bridge_knows("02:00:00:00:00:08"));
    CHECK(reaches(thief.process(), victim.process(), "10.244.0.5"));
  }
  SECTION("a pod that is gone leaves nothing, also when the kubelet did not run") {
    opened->reset();
    REQUIRE(shell("ip link del veth2"));
    opened = PodPorts::open("cox0");
    REQUIRE(opened.ok());
    CHECK(shell(neighbour("10.244.0.6") + "PERMANENT"));
    CHECK((*opened)->keep().ok());
    CHECK_FALSE(shell("nft list table bridge coxswain-kubelet | grep -q 10.244.0.6"));
    CHECK_FALSE(shell(neighbour("10.244.0.6") + "PERMANENT"));
    CHECK(shell("nft list table bridge coxswain-kubelet | grep -q 10.244.0.5"));
  }
  SECTION("a process without a port is refused") {
    for (const pid_t elsewhere : {::getpid(), 4'194'303}) {  // the second PID does not exist
      const auto bound = (*opened)->bind(elsewhere, "02:42:0a:f4:00:09", "10.244.0.9/24");
      REQUIRE_FALSE(bound.ok());
      CHECK(bound.error().code == ErrorCode::kNotFound);
    }
    CHECK_FALSE((*opened)->bind(victim.process(), "02:42:0a:f4:00", "10.244.0.5/24").ok());
  }
}
