// Tests the rules of Services with a load balancer.
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/plan.h"
#include "services/kube-proxy/proxy.h"
#include "services/kube-proxy/test_node.h"
#include "services/kube-proxy/test_objects.h"

namespace coxswain::proxy::route_testing {

namespace {

// A load balancer with the ports 80 and 81 in its spec. With `granted` ports, its status is that of the
// built-in provider.
ServiceInput balanced(const std::string& ip, const std::string& spec = "", std::vector<int> granted = {},
                      std::vector<EndpointSlicePtr> slices = {make_slice(kTwo)}) {
  auto service = std::make_shared<api::core::v1::Service>(*make_service(
      "ns/lb",
      spec +
          R"("type":"LoadBalancer","clusterIP":"10.96.0.6","ports":[{"name":"http","port":80,"nodePort":30080},
                         {"name":"http","port":81}])",
      1000));
  auto& address = service->status.loadBalancer.ingress.emplace_back();
  address.ip = ip;
  if (!granted.empty()) address.ipMode = "Proxy";
  for (const int port : granted) address.ports.push_back({port, "TCP"});
  return {"ns/lb", service, std::move(slices)};
}

ProxySettings around_two_nodes() {
  ProxySettings out = around();
  out.own = {*parse_ipv4(kNode)};
  out.nodes = {*parse_ipv4(kNode), *parse_ipv4("192.0.2.11")};
  return out;
}

}  // namespace

TEST_CASE("a load balancer serves the ports in its status, or all ports if the status lists none") {
  CHECK(Node({balanced("203.0.113.1")}).ask(kOutside, "203.0.113.1", 81) == kBoth);
  const Node node({balanced(kNode, "", {80})}, around_two_nodes());
  CHECK(node.ask(kOutside, kNode, 80) == kBoth);
  CHECK(node.ask(kOutside, kNode, 81).empty());
  ServiceInput other = balanced("203.0.113.1", "", {80});
  auto vip = std::make_shared<api::core::v1::Service>(*other.service);
  vip->status.loadBalancer.ingress.front().ipMode = "VIP";  // other providers write this mode
  other.service = vip;
  CHECK(Node({other}).ask(kOutside, "203.0.113.1", 80) == kBoth);
  CHECK(Node({other}).ask(kOutside, "203.0.113.1", 81).empty());
  CHECK(Node({balanced(kNode, "", {}, {})}).send(kOutside, kNode, 80).otherwise == Outcome::kRejected);
  const Node local({balanced(kNode, R"("externalTrafficPolicy":"Local",)")});
  CHECK(local.ask(kOutside, kNode, 80) == Endpoints{{"10.244.0.2", 8080}});
  CHECK(!local.send(kOutside, kNode, 80).masqueraded);
}

TEST_CASE("source ranges restrict the load balancer, but not the node port") {
  const Node node({balanced(kNode, R"("loadBalancerSourceRanges":["10.1.0.0/16"," 198.51.100.0/29"],)")});
  CHECK(node.ask(kOutside, kNode, 81) == kBoth);
  CHECK(node.send("198.51.100.8", kNode, 81).otherwise == Outcome::kDropped);
  CHECK(node.ask("198.51.100.8", kNode, 30080) == kBoth);
  CHECK(Node({balanced(kNode, R"("loadBalancerSourceRanges":["fd00::/8"],)")})
            .ask(kOutside, kNode, 80)
            .empty());
  CHECK(Node({balanced(kNode, R"("loadBalancerSourceRanges":["0.0.0.0/0"],)")}).ask(kOutside, kNode, 80) ==
        kBoth);
}

TEST_CASE("many source ranges need few rules, and allow only the clients of their own Service") {
  std::string ranges = R"("10.1.0.0/16")";
  for (int i = 0; i < 250; ++i) ranges += ",\"198.51.100." + std::to_string(i) + "/32\"";
  ServiceInput closed =
      balanced("203.0.113.2", R"("loadBalancerSourceRanges":["10.2.0.0/16","10.2.0.1/32"],)");
  auto other = std::make_shared<api::core::v1::Service>(*closed.service);
  other->metadata.name = "closed";
  other->spec.clusterIP = "10.96.0.7";
  closed.name = "ns/closed";
  closed.service = other;
  const Node node({balanced("203.0.113.1", R"("loadBalancerSourceRanges":[)" + ranges + "],"), closed});
  CHECK(node.ask("198.51.100.249", "203.0.113.1", 80) == kBoth);
  CHECK(node.ask("10.1.9.9", "203.0.113.1", 80) == kBoth);
  CHECK(node.ask("198.51.100.250", "203.0.113.1", 80).empty());
  CHECK(node.ask("198.51.100.249", "203.0.113.2", 80).empty());
  CHECK(std::ranges::count_if(node.kernel.transactions.front(), [](const auto& command) {
          const auto* rule = std::get_if<netfilter::AddRule>(&command);
          return rule != nullptr && rule->chain == "sources/ns/lb";
        }) == 3);
}

TEST_CASE(
    "externalIPs cannot capture a load balancer's port, and neither can capture a host program's port") {
  const ServiceInput thief = web(R"("externalIPs":["192.0.2.10","192.0.2.11"],)" + std::string(kPort),
                                 {make_slice(R"({"addresses":["10.244.0.66"]})")});
  ProxySettings here = around_two_nodes();
  CHECK(Node({thief, balanced(kNode)}, here).ask(kOutside, kNode, 80) == kBoth);
  CHECK(Node({thief, balanced(kNode, "", {}, {})}, here).send(kOutside, kNode, 80).otherwise ==
        Outcome::kRejected);
  // The other node routes the traffic to its own address.
  CHECK(Node({thief, balanced("192.0.2.11", "", {80})}, here).ask(kPod, "192.0.2.11", 80).empty());
  // But a node cannot turn off the balancer of another provider by claiming its address.
  CHECK(Node({thief, balanced("192.0.2.11")}, here).ask(kPod, "192.0.2.11", 80) == kBoth);
  // The proxy of another provider gets the traffic, even at the address of this node.
  CHECK(Node({balanced(kNode, R"("loadBalancerClass":"x.test/other",)", {80})}, here)
            .ask(kPod, kNode, 80)
            .empty());
  // A node has claimed an address outside of the cluster, and has given it up again.
  CHECK(Node({balanced("198.51.100.7", "", {80})}, here).ask(kPod, "198.51.100.7", 80).empty());

  ProxySettings claimed = here;
  claimed.machines = {{*parse_ipv4("192.0.2.11"), 22}};
  claimed.reserved_ports = {80};
  CHECK(Node({balanced("192.0.2.11")}, claimed).ask(kPod, "192.0.2.11", 80) == kBoth);

  here.listeners = {{0, 6, 80}};
  Node node({thief, balanced(kNode)}, here);
  CHECK(node.ask(kOutside, kNode, 80).empty());
  CHECK(node.ask(kOutside, kNode, 81) == kBoth);
  CHECK(node.proxy.take_complaints().size() == 2);
}

}  // namespace coxswain::proxy::route_testing
