// Tests which clients reach pods, and that Services do not lead to other Docker networks.
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "libs/common/base/own_addresses.h"
#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/plan.h"
#include "services/kube-proxy/test_node.h"
#include "services/kube-proxy/test_objects.h"

namespace coxswain::proxy::route_testing {

// A machine on the node's network can route packets to the pods through the node.
TEST_CASE("machines outside of the cluster reach no pod without a node port") {
  constexpr const char *kStranger = "203.0.113.7", *kOtherNode = "192.0.2.11", *kOnePod = "10.244.0.2";
  ProxySettings settings = around();
  settings.nodes = {*parse_ipv4(kNode), *parse_ipv4(kOtherNode)};
  const Node node({web(R"("type":"NodePort","externalIPs":["192.0.2.9"],)"
                       R"("ports":[{"name":"http","port":80,"nodePort":30080,"protocol":"TCP"}])")},
                  settings);
  for (const char* client : {kPod, kNode, kOtherNode, kOutside, kStranger}) {
    INFO(client);
    const bool stranger = client == kStranger;
    CHECK(node.ask(client, "10.96.0.5", 80) == (stranger ? Endpoints{} : kBoth));
    CHECK(node.send(client, "10.96.0.5", 80).otherwise == (stranger ? Outcome::kRejected : Outcome::kPasses));
    CHECK(node.send(client, kOnePod, 8080).otherwise == (stranger ? Outcome::kRejected : Outcome::kPasses));
    CHECK(node.send(client, "198.18.0.1", 8080).otherwise ==
          Outcome::kPasses);  // unrelated traffic is still forwarded
    CHECK(node.ask(client, kNode, 30080) == kBoth);
    CHECK(node.ask(client, "192.0.2.9", 80) == kBoth);
  }
  settings.pods = {};  // the pod CIDR is unknown
  CHECK(Node({web(kPort)}, settings).ask(kStranger, "10.96.0.5", 80) == kBoth);
}

TEST_CASE("a machine that took over this node's old address counts as an outside client") {
  ProxySettings settings = around("n1");
  add_node("n1", {*parse_ipv4("203.0.113.1")}, settings);
  add_node("n2", {*parse_ipv4("203.0.113.2")}, settings);
  const Node node({web(kPort)}, settings);
  CHECK(node.send("203.0.113.1", "10.244.0.2", 8080).otherwise == Outcome::kRejected);
  CHECK(node.send("203.0.113.2", "10.244.0.2", 8080).otherwise == Outcome::kPasses);
}

TEST_CASE("an outside client's packet reaches a pod only within a connection that conntrack knows") {
  const Node node({web(kPort)});
  for (const auto state :
       {Packet::kNew, Packet::kInvalid, Packet::kUntracked, Packet::kEstablished, Packet::kRelated}) {
    INFO(state);
    const auto passes = [&](const char* from) {
      return node.kernel.route({.from = *parse_ipv4(from), .to = *parse_ipv4("10.244.0.2"), .state = state})
                 .otherwise == Outcome::kPasses;
    };
    CHECK(passes("203.0.113.7") == (state == Packet::kEstablished || state == Packet::kRelated));
    CHECK(passes(kPod));
    CHECK(passes(kOutside));
  }
}

// Docker would treat such packets as traffic to a published port, even if the port is published only on
// 127.0.0.1.
TEST_CASE("no Service leads to containers in other Docker networks of the machine") {
  ProxySettings settings = around();
  settings.containers = {{Range::parse("172.18.0.0/16"), "docker0"},
                         {Range::parse("10.244.0.0/24"), "br-0123456789ab"}};
  settings.own = {*parse_ipv4("172.18.0.1")};  // this machine's address on the Docker bridge
  settings.nodes = {*parse_ipv4("172.18.0.1"), *parse_ipv4("172.18.0.2")};  // a node can claim any address
  const auto slices = std::vector{make_slice(
      R"({"addresses":["172.18.0.2"]},{"addresses":["172.18.0.1"]},{"addresses":["10.244.0.2"]})")};
  const Node node({web(kPort, slices)}, settings);
  const Endpoints allowed{{"10.244.0.2", 8080}, {"172.18.0.1", 8080}};
  CHECK(node.ask(kPod, "10.96.0.5", 80) == allowed);
  const auto service = make_service("default/kubernetes", R"("clusterIP":"10.96.0.1",)" + std::string(kPort));
  CHECK(Node({{"default/kubernetes", service, slices}}, settings).ask(kPod, "10.96.0.1", 80).size() == 3);
  for (const char* bridge : {"docker0", "br-0123456789ab"}) CHECK(is_docker_bridge(bridge));
  for (const char* other : {"", "br0", "br-lan", "br-0123456789az", "br-0123456789abc", "cox0", "docker01"})
    CHECK_FALSE(is_docker_bridge(other));
}

TEST_CASE("containers reach pods only through their own bridge, even if the bridge is created later") {
  ProxySettings settings = around();
  Node node({web(kPort)}, settings);
  const auto send = [&](const char* interface, const char* to) {
    return node.kernel.route({*parse_ipv4("172.19.0.2"), *parse_ipv4(to), 80, 6, interface});
  };
  CHECK(send("docker0", "10.96.0.5").endpoints.empty());
  settings.containers = {{Range::parse("172.19.0.0/16"), "docker0"}};
  REQUIRE(node.proxy.sync(settings, {}, 1).ok());
  CHECK(send("docker0", "10.96.0.5").endpoints.size() == 2);
  CHECK(send("docker0", "10.244.0.2").otherwise == Outcome::kPasses);
  CHECK(send("eth0", "10.96.0.5").endpoints.empty());  // a neighbour has forged the address
  CHECK(send("eth0", "10.244.0.2").otherwise == Outcome::kRejected);
}

}  // namespace coxswain::proxy::route_testing
