// Tests the shared rules in the real kernel, in a network namespace of their own.
#include <catch2/catch.hpp>

#include <net/ethernet.h>
#include <net/if.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <set>
#include <string>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/files/descriptor.h"
#include "libs/netfilter/conntrack.h"
#include "libs/netfilter/nftables.h"
#include "services/kube-proxy/shared_rules.h"

namespace coxswain::proxy {
namespace {

using namespace netfilter;

// Sends an empty datagram from port 53 to the node's network card.
void send_from_outside(const Descriptor& raw, const char* from, const char* to, std::uint16_t port) {
  const std::uint32_t source = parse_ipv4(from).value(), destination = parse_ipv4(to).value();
  const auto checksum =
      static_cast<std::uint32_t>(0xffff - (0x4500001cull + 0x40110000 + source + destination) % 0xffff);
  std::string packet;
  for (const std::uint32_t word :
       {0x4500001cu, 0u, 0x40110000u | checksum, source, destination, 53u << 16 | port, 8u << 16})
    packet += big_endian_32(word);
  const sockaddr_ll card{AF_PACKET, htons(ETHERTYPE_IP), static_cast<int>(::if_nametoindex("outside")), 0, 0,
                         6,         {2, 0, 0, 0, 0, 1}};
  REQUIRE(::sendto(raw.get(), packet.data(), packet.size(), 0, reinterpret_cast<const sockaddr*>(&card),
                   sizeof card) > 0);
}

bool own_network() {
  if (::unshare(CLONE_NEWNET) != 0 || std::system("ip link set lo up") != 0) {
    WARN("SKIPPED: no right to make a network namespace, or no program `ip`");
    return false;
  }
  REQUIRE(std::system("ip link add eth0 address 02:00:00:00:00:01 up type veth peer name outside && "
                      "ip link set outside up && ip addr add 192.0.2.10/24 dev eth0 && "
                      "ip route add default via 192.0.2.1 && echo 1 >/proc/sys/net/ipv4/ip_forward && "
                      "for i in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/$i/rp_filter; done") == 0);
  return true;
}

void commit(const Transaction& rules) {
  auto table = netfilter::Table::open("coxswain");
  REQUIRE(table.ok());
  REQUIRE(table->commit(rules).ok());
  CHECK(std::system("nft list ruleset | unshare --net nft -f -") == 0);
}

struct Datagram {
  const char *from, *to;
  std::uint16_t port;
};

// Sends the datagrams, and checks which of their ports get a conntrack entry.
void check_flows(const std::vector<Datagram>& datagrams, const std::set<std::uint16_t>& expected) {
  const Descriptor raw(::socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  std::set<std::uint16_t> ports;
  const auto note = [&](const Flow& flow) {
    ports.insert(flow.port);
    return false;
  };
  // The link comes up with a delay.
  for (int attempt = 0; attempt < 3000 && ports.size() < expected.size(); ++attempt) {
    for (const auto& [from, to, port] : datagrams) send_from_outside(raw, from, to, port);
    ::usleep(10'000);
    REQUIRE(forget_udp_flows(note).ok());
  }
  CHECK(ports == expected);
}

TEST_CASE("a neighbour cannot start a flow from a ClusterIP to a client's port") {
  if (!own_network()) return;
  ProxySettings settings;
  settings.pods = Range::parse("10.244.0.0/16");
  Transaction rules{AddTable{}};
  add_shared_rules(settings, rules);
  rules.push_back(AddElement{"cluster_ips", key_of(parse_ipv4("10.96.0.10").value()), "", ""});
  commit(rules);
  check_flows({{"10.96.0.10", "192.0.2.10", 22},
               {"10.96.0.10", "192.0.2.10", 665},  // to an NFS client
               {"10.96.0.10", "192.0.2.10", 40'001},
               {"10.96.0.10", "10.244.0.5", 40'002},
               {"10.96.0.10", "192.168.122.5", 40'003},  // to a virtual machine
               {"10.96.0.11", "192.0.2.10", 40'004}},    // no Service has this address
              {22, 40'003, 40'004});
}

TEST_CASE("a neighbour cannot start a flow through the node from an address of a Docker network") {
  if (!own_network()) return;
  REQUIRE(std::system("ip link add docker0 up type bridge && ip addr add 172.17.0.1/16 dev docker0 && "
                      "ip route add 172.18.0.0/16 dev docker0 && ip route add 172.17.5.0/24 via 192.0.2.1") ==
          0);
  ProxySettings settings;
  settings.containers = {{Range::parse("172.17.0.0/16"), "docker0"}};
  Transaction rules{AddTable{}};
  add_shared_rules(settings, rules);
  commit(rules);
  check_flows({{"172.17.5.99", "192.0.2.50", 1},  // from a real network that overlaps with Docker's
               {"172.17.0.99", "192.0.2.50", 2},
               {"172.17.0.99", "192.0.2.10", 3},   // to the node itself
               {"172.18.0.99", "192.0.2.50", 4}},  // other networks may have asymmetric routes
              {1, 3, 4});

  Changes changes;
  Ruleset().set_containers({{Range::parse("172.18.0.0/16"), "docker0"}}, changes);
  commit(changes.commands);
  check_flows({{"172.18.0.99", "192.0.2.50", 5}, {"172.17.0.99", "192.0.2.50", 6}}, {1, 3, 4, 6});
}

}  // namespace
}  // namespace coxswain::proxy
