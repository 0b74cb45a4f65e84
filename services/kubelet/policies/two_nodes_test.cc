// NetworkPolicies with the real kernel. This process is the first node, and the second one is a network
// namespace, like the pods.
#include <catch2/catch.hpp>

#include <poll.h>

#include <optional>

#include "libs/common/base/clock.h"
#include "libs/common/files/descriptor.h"
#include "libs/netfilter/conntrack.h"
#include "services/kubelet/network/forwarding.h"
#include "services/kubelet/network/inside.h"
#include "services/kubelet/network/pod_ports.h"
#include "services/kubelet/node/test_pods.h"
#include "services/kubelet/policies/test_world.h"

namespace coxswain::kubelet::policies {
namespace {

struct Probe {
  const char* what;
  pid_t from, to;
  const char* address;
  int protocol;
  std::uint16_t port;
  bool allowed;
  std::uint16_t listens_at = 0;  // the target port, if the probe goes through a Service
  const char* source = "0.0.0.0";
};

sockaddr_in probe_address(const char* text, std::uint16_t port) {
  return {AF_INET, htons(port), {htonl(ip(text))}, {}};
}

Descriptor probe_socket(pid_t process, int protocol, const char* address, std::uint16_t port) {
  // Not all kernels have sockets for SCTP.
  const int type = protocol == IPPROTO_TCP ? SOCK_STREAM : protocol == IPPROTO_UDP ? SOCK_DGRAM : SOCK_RAW;
  Descriptor out(socket_in(process, AF_INET, type | SOCK_NONBLOCK, protocol));
  const int on = 1;
  ::setsockopt(out.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  ::setsockopt(out.get(), SOL_SOCKET, SO_BROADCAST, &on, sizeof on);
  if (port == 0) ::setsockopt(out.get(), SOL_IP, IP_TRANSPARENT, &on, sizeof on);
  const sockaddr_in own = probe_address(address, port);
  REQUIRE(::bind(out.get(), reinterpret_cast<const sockaddr*>(&own), sizeof own) == 0);
  return out;
}

// A TCP connection succeeds only if the replies pass, too. A probe that must arrive gets a long timeout.
bool arrives(const Probe& probe, bool expected) {
  const Descriptor server =
      probe_socket(probe.to, probe.protocol, "0.0.0.0", probe.listens_at ? probe.listens_at : probe.port);
  const Descriptor client = probe_socket(probe.from, probe.protocol, probe.source, 0);
  const sockaddr_in to = probe_address(probe.address, probe.port);
  const auto* target = reinterpret_cast<const sockaddr*>(&to);
  if (probe.protocol == IPPROTO_TCP) {
    REQUIRE(::listen(server.get(), 1) == 0);
    (void)::connect(client.get(), target, sizeof to);
  }
  const std::string sctp_header =
      netfilter::big_endian_16(9) + netfilter::big_endian_16(probe.port) + std::string(8, '\0');
  for (int attempt = 0; attempt < (expected ? 300 : 1); ++attempt) {
    if (probe.protocol != IPPROTO_TCP) ::sendto(client.get(), sctp_header.data(), 12, 0, target, sizeof to);
    pollfd arrival{server.get(), POLLIN, 0};
    if (::poll(&arrival, 1, 100) == 1) return true;
  }
  return false;
}

std::string inside(const Pod& pod, const std::string& commands) {
  return "nsenter -t " + std::to_string(pod.process()) + " -n sh -ec '" + commands + "'";
}

struct TwoNodes : World {
  Pod db{"veth1", "02:42:0a:f4:00:02", "10.244.0.2"}, web{"veth2", "02:42:0a:f4:00:03", "10.244.0.3"},
      stranger{"veth3", "02:42:0a:f4:00:04", "10.244.0.4"},
      second{"veth4", "02:42:0a:f4:00:09", "192.0.2.11"}, far_web{"veth5", "02:42:0a:f4:01:02", "10.244.1.2"},
      far_stranger{"veth6", "02:42:0a:f4:01:03", "10.244.1.3"};
  Ruleset rules[2]{Ruleset(netfilter::Range::parse("10.244.0.0/24")),
                   Ruleset(netfilter::Range::parse("10.244.1.0/24"))};
  std::optional<netfilter::Table> tables[2];

  TwoNodes() {
    const std::string there = std::to_string(second.process());
    REQUIRE(
        shell("ip link set veth4 nomaster && ip addr add 192.0.2.10/24 dev veth4 && "
              "ip route add 10.244.1.0/24 via 192.0.2.11 && ip link set veth5 netns " +
              there + " && ip link set veth6 netns " + there));
    REQUIRE(shell(
        inside(second,
               "ip link add cox0 up type bridge nf_call_iptables 1; ip addr add 10.244.1.1/24 dev cox0; "
               "ip link set veth5 master cox0 up; ip link set veth6 master cox0 up; "
               "ip route add default via 192.0.2.10; echo 1 >/proc/sys/net/ipv4/ip_forward")));
    for (const Pod* pod : {&db, &web, &stranger})
      REQUIRE(shell(inside(*pod, "ip route add default via 10.244.0.1")));
    for (const Pod* pod : {&far_web, &far_stranger})
      REQUIRE(shell(inside(*pod, "ip route add default via 10.244.1.1")));
    // A second address makes the pod look like a router or a transparent proxy to the rules.
    REQUIRE(shell(inside(db, "ip addr add 198.51.100.1/32 dev lo; ip link set lo up")));
    REQUIRE(shell(inside(stranger, "ip route add 198.51.100.1 via 10.244.0.2")));
    REQUIRE(Forwarding::set_up("10.244.0.0/24", "10.244.0.0/16", {}).ok());
    filter_bridge(kBridge);
    allow_hairpin(kBridge);
    // Simulates kube-proxy's rules for two Services.
    REQUIRE(
        shell("nft 'add table ip services; add chain ip services early { type nat hook prerouting priority "
              "-110; }; "
              "add chain ip services late { type nat hook postrouting priority 100; }; "
              "add rule ip services early ip daddr 10.96.0.5 tcp dport 80 dnat to 10.244.0.2:5432; "
              "add rule ip services early ip daddr 10.96.0.10 udp dport 53 dnat to 192.0.2.10:653; "
              "add rule ip services late ip saddr 10.244.0.2 ip daddr 10.244.0.2 masquerade'"));
    for (const std::size_t node : {0, 1}) {
      const auto open = [&]() -> Result<void> {
        COX_ASSIGN_OR_RETURN(netfilter::Table table, netfilter::Table::open(kTable));
        tables[node].emplace(std::move(table));
        return {};
      };
      REQUIRE(run_inside(node == 0 ? ::getpid() : second.process(), open).ok());
    }
    add_pod("shop", "10.244.0.2", R"("app":"db")", "sql/TCP=5432");
    add_pod("shop", "10.244.0.3", R"("app":"web")", "http/TCP=80");
    add_pod("other", "10.244.0.4", R"("app":"web")");
    add_pod("shop", "10.244.1.2", R"("app":"web")", "http/TCP=8080");
    add_pod("other", "10.244.1.3", R"("app":"web")");
  }
  ~TwoNodes() { shell("nft flush ruleset"); }

  void commit(std::size_t node, const netfilter::Transaction& changes) {
    if (const auto done = tables[node]->commit(changes); !done.ok()) FAIL(done.error().message);
  }
  void sync() {
    for (const std::size_t node : {0, 1})
      update(rules[node], [&](const netfilter::Transaction& changes) { commit(node, changes); });
  }

  void isolate() {
    add_policy("shop", R"("podSelector":{},"policyTypes":["Ingress"],"ingress":[{"from":[{"podSelector":{}}],
        "ports":[{"port":"sql"},{"port":"http"},{"protocol":"UDP","port":700,"endPort":710},{"protocol":"SCTP","port":7}]},
        {"from":[{"ipBlock":{"cidr":"192.0.2.0/24","except":["192.0.2.10/32"]}}],"ports":[{"port":22}]}])");
    add_policy("shop", R"("podSelector":{"matchLabels":{"app":"db"}},"policyTypes":["Egress"],"egress":[
        {"to":[{"podSelector":{"matchLabels":{"app":"web"}}}],"ports":[{"port":"http"}]},
        {"to":[{"namespaceSelector":{},"podSelector":{"matchLabels":{"k8s-app":"kube-dns"}}}],
         "ports":[{"protocol":"UDP","port":53}]}])");
    sync();
  }

  std::vector<Probe> probes() const {
    const pid_t node = ::getpid(), d = db.process(), w = web.process(), s = stranger.process(),
                far_w = far_web.process(), far_s = far_stranger.process();
    constexpr int kTcp = IPPROTO_TCP, kUdp = IPPROTO_UDP, kSctp = IPPROTO_SCTP;
    return {{"a peer on the node", w, d, "10.244.0.2", kTcp, 5432, true},
            {"a peer on the other node", far_w, d, "10.244.0.2", kTcp, 5432, true},
            {"a stranger on the node", s, d, "10.244.0.2", kTcp, 5432, false},
            {"a stranger on the other node", far_s, d, "10.244.0.2", kTcp, 5432, false},
            {"a stranger to the other node", s, far_w, "10.244.1.2", kTcp, 8080, false},
            {"another port", w, d, "10.244.0.2", kTcp, 5433, false},
            {"the start of a range", far_w, d, "10.244.0.2", kUdp, 700, true},
            {"the end of a range", far_w, d, "10.244.0.2", kUdp, 710, true},
            {"below a range", far_w, d, "10.244.0.2", kUdp, 699, false},
            {"above a range", far_w, d, "10.244.0.2", kUdp, 711, false},
            {"SCTP", far_w, d, "10.244.0.2", kSctp, 7, true},
            {"another port of SCTP", far_w, d, "10.244.0.2", kSctp, 8, false},
            {"a peer through a Service", w, d, "10.96.0.5", kTcp, 80, true, 5432},
            {"a stranger through a Service", s, d, "10.96.0.5", kTcp, 80, false, 5432},
            {"itself through a Service", d, d, "10.96.0.5", kTcp, 80, true, 5432},
            {"a probe of the node", node, d, "10.244.0.2", kTcp, 99, true},
            {"an ipBlock", second.process(), d, "10.244.0.2", kTcp, 22, true},
            {"an exception from an ipBlock", node, far_w, "10.244.1.2", kTcp, 22, false},
            {"egress to a named port", d, far_w, "10.244.1.2", kTcp, 8080, true},
            {"egress to a stranger", d, s, "10.244.0.4", kTcp, 80, false},
            {"egress to another machine", d, second.process(), "192.0.2.11", kTcp, 80, false},
            {"egress to the node", d, node, "10.244.0.1", kTcp, 80, false},
            {"the name server", d, node, "10.96.0.10", kUdp, 53, true, kTestDnsPort},
            {"a broadcast", s, d, "10.244.0.255", kUdp, 99, false},
            {"a broadcast to all networks", s, d, "255.255.255.255", kUdp, 99, false},
            {"a multicast", s, d, "224.0.0.1", kUdp, 99, false},
            {"a stranger that uses the pod as its router", s, d, "198.51.100.1", kUdp, 99, false},
            {"pods that no policy selects", s, far_s, "10.244.1.3", kTcp, 99, true}};
  }

  void check_probes(bool isolated) const {
    for (const Probe& probe : probes()) {
      INFO(probe.what << (isolated ? ", with policies" : ", without policies"));
      const bool expected = probe.allowed || !isolated;
      CHECK(arrives(probe, expected) == expected);
    }
  }
};

TEST_CASE("policies apply between pods on the same node and on different nodes") {
  if (!own_network()) return;
  TwoNodes net;
  net.check_probes(false);
  net.isolate();
  net.check_probes(true);
  if (std::getenv("PRINT_RULES")) shell("nft list table ip coxswain-policies");
  // nft must be able to load its own listing, because administrators save their firewall in this way.
  CHECK(shell("nft list table ip coxswain-policies | unshare --net nft -f -"));

  // The pods swap namespaces, in small transactions.
  for (Endpoint& pod : net.pods) {
    if (pod.address == ip("10.244.0.2")) continue;
    pod.ns = pod.ns == "shop" ? "other" : "shop";
    net.commit(0, net.rules[0].withdraw(pod.address));
  }
  net.policies.pop_back();
  net.sync();
  CHECK(net.tables[0]->intact().value());
  const std::vector<Probe> probes = net.probes();
  for (std::size_t i = 0; i < 4; ++i) CHECK(arrives(probes[i], !probes[i].allowed) == !probes[i].allowed);

  net.policies.clear();
  net.sync();
  net.check_probes(false);
  CHECK_FALSE(shell("nft list tables | grep -q coxswain-policies"));
}

// With an entry, ICMP errors and answers would pass as parts of an accepted connection.
TEST_CASE("a forbidden packet in a broadcast or multicast frame gets no conntrack entry") {
  if (!own_network()) return;
  TwoNodes net;
  net.isolate();
  // A container at another bridge of the node.
  const Pod container("veth7", "02:42:0a:f4:00:0a", "172.17.0.2");
  REQUIRE(
      shell("ip link add other0 up type bridge nf_call_iptables 1 && ip link set veth7 master other0 && "
            "ip addr add 172.17.0.1/24 dev other0"));
  const std::pair<Probe, const Pod*> attempts[] = {
      {{"egress to another machine", net.db.process(), 0, "192.0.2.11", IPPROTO_UDP, 9, false}, &net.db},
      {{"egress to the node", net.db.process(), 0, "10.244.0.1", IPPROTO_UDP, 9, false}, &net.db},
      {{"egress as a broadcast", net.db.process(), 0, "10.244.0.255", IPPROTO_UDP, 9, false}, &net.db},
      {{"ingress", net.stranger.process(), 0, "10.244.0.2", IPPROTO_UDP, 9, false}, &net.stranger},
      {{"ingress from a container", container.process(), 0, "10.244.0.2", IPPROTO_UDP, 9, false}, &container},
      {{"an ordinary broadcast", net.web.process(), 0, "10.244.0.255", IPPROTO_UDP, 9, true}, &net.web}};
  const auto take_flows = [] {
    return netfilter::forget_udp_flows([](const netfilter::Flow& flow) { return flow.port == 9; }).value();
  };
  for (const std::string receiver : {"ff:ff:ff:ff:ff:ff", "01:00:5e:00:00:01"}) {
    for (const auto& [probe, sender] : attempts) {
      INFO(probe.what << ", to " << receiver);
      const std::string address = probe.address;
      const bool is_unicast = !address.ends_with(".255");
      if (is_unicast) {
        REQUIRE(shell(inside(*sender, "ip route replace " + address + " dev eth0; ip neigh replace " +
                                          address + " lladdr " + receiver + " dev eth0")));
      }
      const Descriptor client = probe_socket(probe.from, IPPROTO_UDP, "0.0.0.0", 0);
      const sockaddr_in to = probe_address(probe.address, probe.port);
      std::size_t flows = 0;
      for (int attempt = 0; flows == 0 && attempt < (probe.allowed ? 3000 : 5); ++attempt) {
        REQUIRE(::sendto(client.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&to), sizeof to) == 1);
        ::usleep(10'000);
        flows = take_flows();
      }
      CHECK((flows > 0) == probe.allowed);
    }
  }
  CHECK(shell("ip link del other0"));
}

TEST_CASE("packets stay blocked while a new kubelet replaces the rules, and so do forged packets") {
  if (!own_network()) return;
  TwoNodes net;
  net.isolate();
  Probe probe{"", net.stranger.process(), net.db.process(), "10.244.0.2", IPPROTO_UDP, 700, false};
  {
    const Descriptor server = probe_socket(probe.to, IPPROTO_UDP, "0.0.0.0", probe.port);
    const Descriptor client = probe_socket(probe.from, IPPROTO_UDP, "0.0.0.0", 0);
    const std::jthread flood([&](const std::stop_token& stop) {
      const sockaddr_in to = probe_address(probe.address, probe.port);
      for (; !stop.stop_requested(); ::usleep(1000))
        ::sendto(client.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&to), sizeof to);
    });
    for (int i = 0; i < 30; ++i) net.commit(0, net.rules[0].whole());
    pollfd arrival{server.get(), POLLIN, 0};
    CHECK(::poll(&arrival, 1, 100) == 0);
  }
  probe.source = "10.244.0.3";
  CHECK(arrives(probe, true));  // only PodPorts, opened below, stops a forged source address
  auto ports = PodPorts::open(kBridge);
  REQUIRE(ports.ok());
  REQUIRE((*ports)->bind(probe.from, "02:42:0a:f4:00:04", "10.244.0.4/24").ok());
  probe.port = 701;
  CHECK_FALSE(arrives(probe, false));
}

}  // namespace
}  // namespace coxswain::kubelet::policies
