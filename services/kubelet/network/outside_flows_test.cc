#include "services/kubelet/network/outside_flows.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <string>
#include <thread>
#include <vector>

#include "libs/common/files/descriptor.h"
#include "services/kubelet/network/forwarding.h"
#include "services/kubelet/node/test_pods.h"

namespace coxswain::kubelet {
namespace {

TEST_CASE("a nearly full table loses the least important flows first, starting with the largest senders") {
  struct Row {
    const char* what;
    std::size_t used;  // the table holds at most 3,200 entries
    FlowCounts outside, forgotten;
  };
  const auto counts = [](auto... kinds) { return FlowCounts{{kinds...}}; };
  using S = std::unordered_map<std::uint64_t, std::size_t>;
  const Row rows[] = {
      {"a quarter is free", 2400, counts(S{}, S{}, S{}, S{{1, 2400}}), {}},
      {"a busy node port", 2600, counts(S{{1, 1500}}, S{{1, 50}}, S{}, S{{1, 1000}}), counts(S{{1, 600}})},
      {"held connections", 3000, counts(S{{2, 20}}, S{{2, 20}}, S{{3, 20}}, S{{1, 2500}, {2, 400}}),
       counts(S{}, S{}, S{}, S{{1, 1000}})},
      {"two large senders", 3000, counts(S{}, S{}, S{}, S{{1, 1500}, {2, 1300}, {3, 100}}),
       counts(S{}, S{}, S{}, S{{1, 600}, {2, 400}})},
      {"datagrams go before connections", 3000, counts(S{}, S{{1, 300}}, S{{1, 1000}}, S{{2, 1700}}),
       counts(S{}, S{{1, 200}}, S{{1, 800}})},
      {"pods have filled it", 3200, counts(S{}, S{}, S{}, S{{1, 810}}), counts(S{}, S{}, S{}, S{{1, 10}})},
      {"pods alone have filled it", 3200, {}, {}}};
  for (const Row& row : rows) {
    INFO(row.what);
    CHECK(flows_to_forget(row.outside, row.used, 3200).of == row.forgotten.of);
  }
  FlowCounts forged = counts(S{}, S{}, S{}, S{{0, 500}});
  for (std::uint64_t sender = 1; sender <= 2500; ++sender) forged.of[FlowCounts::kDatagrams][sender] = 1;
  const FlowCounts forgotten = flows_to_forget(forged, 3000, 3200);
  CHECK(forgotten.of[FlowCounts::kDatagrams].size() == 1000);
  CHECK(forgotten.of[FlowCounts::kConnected].empty());
}

TEST_CASE(
    "in a nearly full table, each pod keeps an eighth for open flows, and all pods one for closed flows") {
  using S = std::unordered_map<std::uint64_t, std::size_t>;
  const FlowCounts of_pods{
      {S{{1, 400}, {2, 1600}}, S{{1, 100}, {3, 10}}, S{{1, 100}, {3, 200}}, S{{1, 200}, {3, 300}, {4, 900}}}};
  const FlowCounts forgotten{{S{{1, 200}, {2, 1400}}, S{{3, 10}}, S{{3, 100}}, S{{4, 500}}}};
  CHECK(pod_flows_to_forget(of_pods, 3200).of == forgotten.of);
}

TEST_CASE("a nearly full table with nothing to delete is scanned rarely, unless it grows") {
  struct Row {
    const char* what;
    std::size_t forgotten;
    // The entries in use (of 3,200) after the scan and in each later check; the last value repeats.
    std::vector<std::size_t> used;
    int skipped;
  };
  const Row rows[] = {{"nothing to forget", 0, {2800}, Rest::kTurns},
                      {"a trickle from outside", 5, {2800, 2805}, Rest::kTurns},
                      {"a flood goes on", 500, {2800}, 0},
                      {"a flood begins", 0, {2800, 2810, 2820, 2850}, 2},
                      {"a flood takes what pods have given up", 0, {3200, 2000, 2600}, 1},
                      {"there is room again", 0, {2400}, 0}};
  for (const Row& row : rows) {
    INFO(row.what);
    Rest rest;
    CHECK_FALSE(rest.skips_turn(row.used.front(), 3200));
    rest.after_look(row.forgotten, row.used.front(), 3200);
    const auto used_at = [&](std::size_t turn) { return row.used[std::min(turn, row.used.size() - 1)]; };
    int skipped = 0;
    for (std::size_t turn = 1; turn < 100 && rest.skips_turn(used_at(turn), 3200); ++turn) ++skipped;
    CHECK(skipped == row.skipped);
  }
}

constexpr const char *kOwnAddress = "192.0.2.10", *kFlooder = "192.0.2.50", *kClient = "192.0.2.51";
const netfilter::Range kPods = netfilter::Range::parse("10.244.0.0/24");

sockaddr_in at(const char* address, std::uint16_t port) {
  sockaddr_in out{};
  out.sin_family = AF_INET;
  out.sin_port = htons(port);
  ::inet_pton(AF_INET, address, &out.sin_addr);
  return out;
}

Descriptor bound(pid_t process, int type, const sockaddr_in& where) {
  Descriptor out(socket_in(process, AF_INET, type));
  REQUIRE(::bind(out.get(), reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
  return out;
}

template <typename Matches>
std::size_t flows_where(Matches matches) {
  std::size_t out = 0;
  REQUIRE(netfilter::forget_flows_with_ipv6([&](const netfilter::Flow& flow) {
            out += matches(flow);
            return false;
          }).ok());
  return out;
}

std::size_t flows_of(const char* sender) {
  return flows_where([&](const netfilter::Flow& flow) { return flow.source == parse_ipv4(sender); });
}

// A node with a pod and an empty table, and another machine with two addresses.
struct Node {
  Pod pod{"veth1", "02:42:0a:f4:00:05", "10.244.0.5"}, neighbour{"veth3", "02:42:0a:f4:00:07", kFlooder};
  Result<Forwarding> forwarding = Forwarding::set_up("10.244.0.0/24", "10.244.0.0/16", {});
  Descriptor server = bound(::getpid(), SOCK_STREAM, at("0.0.0.0", 0));
  std::vector<Descriptor> held;

  Node() {
    REQUIRE(forwarding.ok());
    REQUIRE(::listen(server.get(), 1000) == 0);
    REQUIRE(shell("ip link set veth3 nomaster && ip addr add 192.0.2.10/24 dev veth3 && nsenter -t " +
                  std::to_string(neighbour.process()) + " -n ip addr add 192.0.2.51/24 dev eth0"));
    const auto are_connected = [&] {
      return reaches(neighbour.process(), ::getpid(), kOwnAddress) &&
             reaches(pod.process(), ::getpid(), "10.244.0.1");
    };
    for (int attempt = 0; !are_connected(); ++attempt) REQUIRE(attempt < 30);
    REQUIRE(netfilter::forget_flows_with_ipv6([](const netfilter::Flow&) { return true; }).ok());
  }
  ~Node() { shell("nft flush ruleset"); }

  void connect(pid_t process, const char* from, const char* to, int count) {
    sockaddr_in where{};
    socklen_t size = sizeof where;
    REQUIRE(::getsockname(server.get(), reinterpret_cast<sockaddr*>(&where), &size) == 0);
    where = at(to, ntohs(where.sin_port));
    for (int i = 0; i < count; ++i) {
      held.push_back(bound(process, SOCK_STREAM, at(from, 0)));
      REQUIRE(::connect(held.back().get(), reinterpret_cast<const sockaddr*>(&where), sizeof where) == 0);
      held.emplace_back(::accept4(server.get(), nullptr, nullptr, SOCK_CLOEXEC));
    }
  }
};

TEST_CASE("a neighbour that holds connections leaves room for pods, the node and other clients") {
  if (!own_network()) return;
  Node node;
  node.connect(node.pod.process(), "10.244.0.5", "10.244.0.1", 30);
  node.connect(::getpid(), kOwnAddress, kOwnAddress, 90);
  node.connect(node.neighbour.process(), kClient, kOwnAddress, 10);
  node.connect(node.neighbour.process(), kFlooder, kOwnAddress, 170);
  const auto with_room = make_room(kPods, 1024);
  REQUIRE(with_room.ok());
  CHECK(with_room->forgotten == 0);
  std::atomic<int> crowded = 0;
  {
    const std::jthread thread = keep_room(
        kPods, [] { return std::size_t{288}; }, [&](std::uint8_t protocol) { crowded = protocol; });
    for (int i = 0; i < 6000 && crowded == 0; ++i) std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  CHECK(crowded == IPPROTO_TCP);
  CHECK(flows_of(kFlooder) == 62);  // other machines share a quarter of the table
  CHECK(flows_of(kClient) == 10);
  CHECK(flows_of("10.244.0.5") == 30);
  CHECK(flows_of(kOwnAddress) == 90);
}

TEST_CASE("a pod that has got around its limit loses connections, and the node and its clients do not") {
  if (!own_network()) return;
  Node node;
  node.connect(node.pod.process(), "10.244.0.5", "10.244.0.1", 130);
  node.connect(::getpid(), "10.244.0.1", "10.244.0.1", 40);
  node.connect(node.neighbour.process(), kClient, kOwnAddress, 80);
  const auto made = make_room(kPods, 256);  // the packet rules have the limits of a larger table
  REQUIRE(made.ok());
  CHECK(flows_of("10.244.0.5") == 32);
  CHECK(flows_of("10.244.0.1") == 40);
  CHECK(flows_of(kClient) == 80);
  CHECK(made->crowded.empty());
}

TEST_CASE("flows that a client provokes from the node's servers count against that client") {
  if (!own_network()) return;
  const bool by_pod = GENERATE(false, true);
  CAPTURE(by_pod);
  Node node;
  const char *client = by_pod ? "10.244.0.5" : kFlooder, *server = by_pod ? "10.244.0.1" : kOwnAddress;
  node.connect((by_pod ? node.pod : node.neighbour).process(), client, server, 120);
  // An attacker ends the entries with resets that the server ignores, and waits for ten seconds.
  REQUIRE(netfilter::forget_flows([](const netfilter::Flow&) { return true; }).ok());
  for (std::size_t i = 0; i < node.held.size(); i += 2) {
    char byte = 0;
    REQUIRE(::send(node.held[i + 1].get(), &byte, 1, 0) == 1);
    REQUIRE(::recv(node.held[i].get(), &byte, 1, 0) == 1);
  }
  REQUIRE(flows_of(server) == 120);
  // The node's own connections stay, even those to the attacker.
  node.server = bound(node.neighbour.process(), SOCK_STREAM, at(kFlooder, 7004));
  REQUIRE(::listen(node.server.get(), 100) == 0);
  node.connect(::getpid(), kOwnAddress, kFlooder, 100);
  REQUIRE(make_room(kPods, 128).ok());
  CHECK(flows_where([](const netfilter::Flow& flow) { return flow.picked_up; }) <= (by_pod ? 16 : 32));
  CHECK(flows_where([](const netfilter::Flow& flow) { return flow.port == 7004; }) == 100);
}

TEST_CASE("closed connections are deleted before open ones") {
  if (!own_network()) return;
  Node node;
  node.connect(node.neighbour.process(), kClient, kOwnAddress, 60);
  node.held.clear();
  const auto is_closed = [](const netfilter::Flow& flow) { return flow.closed; };
  for (int i = 0; i < 6000 && flows_where(is_closed) < 60; ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  node.connect(node.neighbour.process(), kClient, kOwnAddress, 70);
  REQUIRE(make_room(kPods, 128).ok());
  CHECK(flows_where(is_closed) <= 10);
  CHECK(flows_where([](const netfilter::Flow& flow) { return flow.assured && !flow.closed; }) == 70);
}

TEST_CASE("the node's closed connections to other machines are deleted, and its open ones stay") {
  if (!own_network()) return;
  Node node;
  node.server = bound(node.neighbour.process(), SOCK_STREAM, at(kClient, 7004));
  REQUIRE(::listen(node.server.get(), 100) == 0);
  node.connect(::getpid(), kOwnAddress, kClient, 80);
  node.held.clear();
  const auto is_closed = [](const netfilter::Flow& flow) { return flow.closed; };
  for (int i = 0; i < 6000 && flows_where(is_closed) < 80; ++i)
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  node.connect(::getpid(), kOwnAddress, kClient, 40);
  REQUIRE(make_room(kPods, 128).ok());
  CHECK(flows_where(is_closed) <= 16);
  CHECK(flows_where([](const netfilter::Flow& flow) { return flow.assured && !flow.closed; }) == 40);
}

TEST_CASE("IPv6 flows are deleted, too, because they share the table") {
  if (!own_network()) return;
  const Node node;
  if (!shell("ip addr add fd00::1/64 dev veth3 nodad")) {
    WARN("SKIPPED: no IPv6");
    return;
  }
  REQUIRE(
      shell("nsenter -t " + std::to_string(node.neighbour.process()) +
            " -n ip addr add fd00::2/64 dev eth0 nodad && nft 'add table ip6 firewall; add chain ip6 "
            "firewall in { type filter hook input priority 0; }; add rule ip6 firewall in ct state new'"));
  const Descriptor client(socket_in(node.neighbour.process(), AF_INET6, SOCK_DGRAM));
  sockaddr_in6 to{};
  to.sin6_family = AF_INET6;
  ::inet_pton(AF_INET6, "fd00::1", &to.sin6_addr);
  const auto is_sent = [](const netfilter::Flow& flow) {
    return !flow.source_ipv6.empty() && flow.protocol == IPPROTO_UDP;
  };
  for (int port = 1; flows_where(is_sent) < 64; ++port) {
    REQUIRE(port < 6000);
    to.sin6_port = htons(static_cast<std::uint16_t>(port));
    ::sendto(client.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&to), sizeof to);
    std::this_thread::sleep_for(std::chrono::milliseconds(5));
  }
  const std::size_t before = flows_where(is_sent);
  const auto made = make_room(kPods, 64);
  REQUIRE(made.ok());
  CHECK(flows_where(is_sent) < before);
  CHECK(made->crowded.empty());  // the kernel replaces flows without an answer by itself
}

TEST_CASE("other machines are not rate-limited until their protocol nearly fills the table") {
  if (!own_network()) return;
  const Node node;
  auto table = netfilter::Table::open("coxswain-kubelet");
  REQUIRE(table.ok());
  REQUIRE(table->commit(forwarding_rules({kPods, kPods, {}, 1000, 10'000, {}, 2})).ok());
  std::uint16_t port = 20'000;
  const auto new_flows = [&](pid_t process, const char* from, const char* to) {
    const std::size_t before = flows_of(from);
    const Descriptor client = bound(process, SOCK_DGRAM, at(from, 0));
    for (int i = 0; i < 300; ++i) {
      const sockaddr_in where = at(to, ++port);
      ::sendto(client.get(), "x", 1, 0, reinterpret_cast<const sockaddr*>(&where), sizeof where);
    }
    return flows_of(from) - before;
  };
  REQUIRE(table->commit(slow_down_rules(IPPROTO_TCP)).ok());
  CHECK(new_flows(node.neighbour.process(), kFlooder, kOwnAddress) > 150);
  for (int again = 0; again < 2; ++again) REQUIRE(table->commit(slow_down_rules(IPPROTO_UDP)).ok());
  CHECK(new_flows(node.neighbour.process(), kFlooder, kOwnAddress) < 150);
  CHECK(new_flows(node.pod.process(), "10.244.0.5", "10.244.0.1") > 150);
  CHECK(new_flows(::getpid(), kOwnAddress, kOwnAddress) > 150);
  CHECK(table->intact().value());
  CHECK(shell("nft list table ip coxswain-kubelet | unshare --net nft -f -"));
}

}  // namespace
}  // namespace coxswain::kubelet
