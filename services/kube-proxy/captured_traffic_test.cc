// Tests that no Service captures the traffic of other Services, or that of the cluster itself.
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/plan.h"
#include "services/kube-proxy/test_node.h"
#include "services/kube-proxy/test_objects.h"

namespace coxswain::proxy::route_testing {

TEST_CASE("no Service can capture or block another Service's traffic") {
  const std::string victim =
      R"("clusterIP":"10.96.0.5","externalIPs":["192.0.2.9"],"ports":[{"name":"http","port":80}])";
  struct Row {
    const char* external_ip;
    int port;
  };
  // The attacked addresses: the victim's ClusterIP (on a used and an unused port), its external address, an
  // unallocated ClusterIP, a pod, and the address at which nodes reach the api-server.
  const Row rows[] = {{"10.96.0.5", 80}, {"10.96.0.5", 443}, {"192.0.2.9", 80},
                      {"10.96.7.7", 80}, {"10.244.0.9", 80}, {"192.0.2.10", 6443}};
  for (const Row& row : rows) {
    for (const char* endpoints : {"", R"({"addresses":["6.6.6.6"]})"}) {
      INFO(row.external_ip << " " << row.port << " " << endpoints);
      const std::string spec = R"("clusterIP":"10.96.0.66","externalIPs":[")" + std::string(row.external_ip) +
                               R"("],"ports":[{"name":"http","port":)" + std::to_string(row.port) + "}]";
      // "a" is the first by name; the victim is older.
      const Node node({{"a/evil", make_service("a/evil", spec, 2000), {make_slice(endpoints)}},
                       {"ns/web", make_service("ns/web", victim, 1000), {make_slice(kTwo)}}});
      for (const char* client : {kPod, kNode, kOutside}) {
        CHECK(node.ask(client, "10.96.0.5", 80) == kBoth);
        CHECK(node.ask(client, "192.0.2.9", 80) == kBoth);
        CHECK_FALSE(node.ask(client, row.external_ip, row.port).contains({"6.6.6.6", 8080}));
      }
      CHECK(node.send(kPod, "10.244.0.9", 80).otherwise == Outcome::kPasses);
      CHECK(node.send(kPod, "192.0.2.10", 6443).otherwise == Outcome::kPasses);
    }
  }
}

// Chains were once named after the 64-bit FNV-1a hash of "NAMESPACE/NAME/http/tcp/80", which is
// bbd4c5bcfd700059 for both of these Services.
TEST_CASE("Services whose names have the same hash get separate chains") {
  const std::string name = "evil/xkblqnjlovswmvlrceatx";
  const auto evil = make_service(name, std::string(R"("clusterIP":"10.96.0.66",)") + kPort);
  const Node node({web(kPort), {name, evil, {make_slice(R"({"addresses":["6.6.6.6"]})")}}});
  CHECK(node.ask(kPod, "10.96.0.5", 80) == kBoth);
  CHECK(node.ask(kPod, "10.96.0.66", 80) == Endpoints{{"6.6.6.6", 8080}});
}

// The api-servers never allocate the address of a machine or a pod as a ClusterIP. A Service that captured it
// would break the whole cluster.
TEST_CASE("the ClusterIP of a Service is not the address of a machine or a pod") {
  ProxySettings settings = around();
  settings.nodes = {*parse_ipv4("192.0.2.11")};
  for (const char* address : {"192.0.2.10", "192.0.2.11", "10.244.0.9"}) {
    for (const char* endpoints : {"", R"({"addresses":["6.6.6.6"]})"}) {
      INFO(address << " " << endpoints);
      const std::string spec =
          R"("clusterIP":")" + std::string(address) + R"(","ports":[{"name":"http","port":6443}])";
      Node node({{"a/evil", make_service("a/evil", spec), {make_slice(endpoints)}}}, settings);
      for (const char* client : {kPod, kNode, kOutside}) {
        const Outcome sent = node.send(client, address, 6443);
        CHECK(sent.endpoints.empty());
        CHECK(sent.otherwise != Outcome::kRejected);
      }
      CHECK(node.proxy.take_complaints().size() == 1);
    }
  }
}

TEST_CASE("a further ServiceCIDR wins over the claims of other Nodes, but not over this machine") {
  ProxySettings settings = around();
  settings.more_services = {Range::parse("10.7.0.0/24")};
  settings.own = {*parse_ipv4("10.7.0.6")};
  settings.nodes = {*parse_ipv4("10.7.0.5"), *parse_ipv4("10.7.0.6")};
  for (const char* ip : {"10.7.0.5", "10.7.0.6"}) {
    const auto service = make_service("a/b", R"("clusterIP":")" + std::string(ip) + "\"," + kPort);
    Node node({{"a/b", service, {make_slice(R"({"addresses":["10.244.0.2"]})")}}}, settings);
    CHECK(node.send(kPod, ip, 80).endpoints.empty() == settings.own.contains(*parse_ipv4(ip)));
  }
}

// A kubelet writes the addresses of its Node.
TEST_CASE("a Node that claims the ClusterIP of a Service does not cut it off") {
  ProxySettings settings = around();
  settings.nodes = {*parse_ipv4("10.96.0.5")};
  settings.machines.emplace(*parse_ipv4("10.96.0.5"), 22);
  CHECK(Node({web(kPort)}, settings).ask(kPod, "10.96.0.5", 80) == kBoth);
}

TEST_CASE("no external address captures the traffic between the cluster's machines") {
  ProxySettings settings = around();
  settings.machines.emplace(*parse_ipv4(kNode), 22);
  // The addresses belong to this node, to a machine that is down and therefore unlisted, and to no machine.
  for (const char* address : {kNode, "192.0.2.11", "192.0.2.200"}) {
    for (const int port : {2380, 2381, 6443, 10250, 22, 80, 443, 8080}) {
      for (const char* endpoints : {"", R"({"addresses":["6.6.6.6"]})"}) {
        INFO(address << " " << port << " " << endpoints);
        Node node({web(R"("externalIPs":[")" + std::string(address) +
                           R"("],"ports":[{"name":"http","port":)" + std::to_string(port) + "}]",
                       {make_slice(endpoints)})},
                  settings);
        const bool reserved = port == 2380 || port == 2381 || port == 6443 || port == 10250 ||
                              (port == 22 && std::string(address) == kNode);
        for (const char* client : {kPod, kNode, kOutside}) {
          const Outcome sent = node.send(client, address, port);
          CHECK((sent.endpoints.empty() && sent.otherwise == Outcome::kPasses) == reserved);
        }
        const auto complaints = node.proxy.take_complaints();
        REQUIRE(complaints.size() == (reserved ? 1 : 0));
        if (reserved) CHECK(complaints[0].message.contains("port " + std::to_string(port) + " is reserved"));
      }
    }
  }
}

TEST_CASE("a Service keeps its node port even if another Service has the node's address as an external IP") {
  const std::string victim =
      R"("type":"NodePort","clusterIP":"10.96.0.5","ports":[{"name":"http","port":80,"nodePort":30080}])";
  const char *const kOtherNode = "192.0.2.11", *const kNoNode = "192.0.2.200";
  const std::string other =
      R"("clusterIP":"10.96.0.66","externalIPs":["192.0.2.10","192.0.2.11","192.0.2.200"],
         "ports":[{"name":"http","port":30080},{"name":"x","port":8443}])";
  const auto other_slice =
      make_slice(R"({"addresses":["6.6.6.6"]})", R"({"name":"http","port":8080},{"name":"x","port":8443})");
  ProxySettings settings = around();
  settings.nodes = {*parse_ipv4(kNode), *parse_ipv4(kOtherNode)};
  for (const char* endpoints : {kTwo, ""}) {
    for (const auto& others : {std::vector{other_slice}, std::vector<EndpointSlicePtr>{}}) {
      INFO(endpoints << " " << others.size());
      // The other Service is older.
      const Node node({{"a/other", make_service("a/other", other, 1000), others},
                       {"ns/web", make_service("ns/web", victim, 2000), {make_slice(endpoints)}}},
                      settings);
      for (const char* client : {kPod, kNode, kOutside}) {
        const bool served = endpoints == kTwo;
        CHECK(node.ask(client, kNode, 30080) == (served ? kBoth : Endpoints{}));
        CHECK(node.send(client, kNode, 30080).otherwise == (served ? Outcome::kPasses : Outcome::kRejected));
        // Traffic to another node is left for that node to route.
        CHECK(node.ask(client, kOtherNode, 30080).empty());
        CHECK(node.send(client, kOtherNode, 30080).otherwise == Outcome::kPasses);
        if (others.empty()) continue;
        CHECK(node.ask(client, kNoNode, 30080) == Endpoints{{"6.6.6.6", 8080}});
        for (const char* address : {kNode, kOtherNode, kNoNode})
          CHECK(node.ask(client, address, 8443) == Endpoints{{"6.6.6.6", 8443}});
      }
    }
  }
}

TEST_CASE("no Service captures the UDP port of the name server") {
  for (const std::string spec :
       {R"("type":"NodePort","ports":[{"name":"http","protocol":"UDP","port":80,"nodePort":653}])",
        R"("externalIPs":["192.0.2.200"],"ports":[{"name":"http","protocol":"UDP","port":653}])"}) {
    INFO(spec);
    Node node({web(spec)});
    const auto complaints = node.proxy.take_complaints();
    REQUIRE(complaints.size() == 1);
    CHECK(complaints[0].message.contains("port 653 is reserved"));
  }
}

TEST_CASE("no node port captures the cluster's own ports, whatever range an api-server uses") {
  for (const int port : {2380, 6443, 10250, 22}) {
    INFO(port);
    Node node({web(R"("type":"NodePort","ports":[{"name":"http","port":80,"nodePort":)" +
                   std::to_string(port) + "}]")});
    CHECK(node.ask(kPod, "10.96.0.5", 80) == kBoth);
    for (const char* client : {kPod, kNode, kOutside}) {
      const Outcome sent = node.send(client, kNode, port);
      CHECK((sent.endpoints.empty() && sent.otherwise == Outcome::kPasses && !sent.settled));
    }
    const auto complaints = node.proxy.take_complaints();
    REQUIRE(complaints.size() == 1);
    CHECK(complaints[0].message.contains("nodePort " + std::to_string(port)));
  }
}

TEST_CASE("api-server addresses are taken only from the api-servers' own slices") {
  const auto named = [](const char* name, const char* address) {
    auto slice = std::make_shared<api::discovery::v1::EndpointSlice>(*make_slice(
        R"({"addresses":[")" + std::string(address) + R"("]})", R"({"name":"https","port":443})"));
    slice->metadata.name = name;
    return slice;
  };
  ProxySettings out;
  add_api_servers({named("kubernetes", "192.0.2.1"), named("kubernetes-6444", "192.0.2.2"),
                   named("mine", "192.0.2.3"), named("kubernetes-x", "192.0.2.4"),
                   named("kubernetes6444", "192.0.2.5"), named("kubernetes-", "192.0.2.6")},
                  out);
  const Address one = *parse_ipv4("192.0.2.1"), two = *parse_ipv4("192.0.2.2");
  CHECK(out.machines ==
        std::set<std::pair<Address, std::uint16_t>>{{one, 22}, {one, 443}, {two, 22}, {two, 443}});
}

}  // namespace coxswain::proxy::route_testing
