#include "services/cloud-controller-manager/node_provider.h"

#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"

using namespace coxswain;
using namespace coxswain::cloud;

namespace {

const Ipv4Address kFirst = *parse_ipv4("192.0.2.1");

// `held`: the ports that its status lists.
std::shared_ptr<Service> balanced(const std::string& ns, const std::vector<int>& ports,
                                  const std::vector<int>& held = {}) {
  static int count = 0;
  auto out = std::make_shared<Service>();
  out->metadata.namespace_ = ns;
  out->metadata.name = "web";
  out->metadata.uid = std::to_string(++count);
  for (const int port : ports) out->spec.ports.push_back({.protocol = "TCP", .port = port});
  for (const int port : held) out->status.loadBalancer.ingress.push_back({.ports = {{port, "TCP"}}});
  return out;
}

Cluster cluster_of(const std::vector<ServicePtr>& services) {
  Cluster out{.nodes = {{"n1", kFirst, true}, {"n2", kFirst + 1, true}, {"n3", kFirst + 2, false}}};
  out.outward = services;
  for (const ServicePtr& service : services) out.wishes.push_back({service, {}});
  return out;
}

// Returns each Service's ports and problem. Host processes listen on port 5432, and on loopback port 631.
// An ordinary user listens on port 8080.
std::vector<std::string> outcome(const Cluster& cluster) {
  std::vector<std::string> out;
  for (const BalancerAssignment& grant :
       share_ports(cluster, {},
                   {.all = {{0, 6, 5432}, {0, 6, 8080}, {0x7f000001, 6, 631}}, .of_system = {{0, 6, 5432}}},
                   {kFirst})) {
    std::string text;
    if (!grant.addresses.empty())
      for (const auto& port : grant.addresses[0].ports) text += std::to_string(port.port) + " ";
    out.push_back(text + "|" + grant.problem);
  }
  return out;
}

std::string addresses(const Cluster& cluster) {
  std::vector<std::string> out;
  const std::vector<BalancerAssignment> grants = share_ports(cluster, {}, {}, {});
  for (const auto& address : grants[0].addresses) out.push_back(address.ip);
  return join(out, " ");
}

}  // namespace

TEST_CASE("no load balancer gets a port of the machine or of the cluster") {
  const std::vector<std::pair<int, const char*>> rows{{22, "is reserved for"},
                                                      {6443, "is reserved for"},
                                                      {10250, "is reserved for"},
                                                      {30080, "is in the range of node ports"},
                                                      {5432, "belongs to a program on 192.0.2.1"},
                                                      {443, "serves the Ingresses"}};
  for (const auto& [port, why] : rows) {
    Cluster cluster = cluster_of({balanced("a", {80, port})});
    cluster.ingress_ports = {443};
    CHECK_THAT(outcome(cluster)[0],
               Catch::StartsWith("|port " + std::to_string(port) + "/TCP of the nodes " + why));
  }
  CHECK(outcome(cluster_of({balanced("a", {631})}))[0] == "631 |");
}

TEST_CASE("an ordinary user of the machine keeps a port, but cannot take one from a load balancer") {
  CHECK_THAT(outcome(cluster_of({balanced("a", {8080})}))[0], Catch::Contains("belongs to a program"));
  CHECK(outcome(cluster_of({balanced("a", {8080}, {8080})}))[0] == "8080 |");
  CHECK_THAT(outcome(cluster_of({balanced("a", {5432}, {5432})}))[0],
             Catch::Contains("belongs to a program"));
}

TEST_CASE("a node that claims the address of another provider takes no port") {
  const auto foreign = balanced("a", {81}, {81}), own = balanced("b", {81}, {81});
  foreign->spec.loadBalancerClass = "example.com/other";
  foreign->status.loadBalancer.ingress[0].ip = "192.0.2.2";
  own->status.loadBalancer.ingress[0].ip = "192.0.2.1";
  Cluster cluster = cluster_of({foreign, own});
  cluster.wishes.erase(cluster.wishes.begin());
  CHECK(outcome(cluster)[0] == "81 |");
}

TEST_CASE("a Service keeps its port, and the oldest Service gets a free port") {
  auto found = outcome(cluster_of({balanced("a", {80}), balanced("a", {80, 81}), balanced("b", {81})}));
  CHECK(found[0] == "80 |");
  CHECK_THAT(found[1], Catch::StartsWith("|port 80/TCP of the nodes belongs to the Service web"));
  CHECK(found[2] == "81 |");

  found = outcome(cluster_of({balanced("old", {80, 81}, {81}), balanced("young", {80}, {80})}));
  CHECK_THAT(found[0],
             Catch::StartsWith("81 |port 80/TCP of the nodes belongs to a Service of another namespace"));
  CHECK(found[1] == "80 |");
}

TEST_CASE("a port becomes free only when no Service's status lists it") {
  Cluster cluster = cluster_of({balanced("changed", {81}, {80}), balanced("b", {80})});
  CHECK(outcome(cluster)[0] == "81 |");
  CHECK_THAT(outcome(cluster)[1], Catch::StartsWith("|port 80/TCP"));
  cluster.wishes.erase(cluster.wishes.begin());  // the Service is being deleted
  CHECK_THAT(outcome(cluster)[0], Catch::StartsWith("|port 80/TCP"));
}

TEST_CASE("a new load balancer takes no port from externalIPs, and loses none to them") {
  const auto external = balanced("a", {80, 81});
  external->spec.externalIPs = {"192.0.2.2"};
  Cluster cluster = cluster_of({balanced("b", {80}), balanced("c", {81}, {81})});
  cluster.outward.insert(cluster.outward.begin(), external);
  CHECK_THAT(outcome(cluster)[0], Catch::StartsWith("|port 80/TCP"));
  CHECK(outcome(cluster)[1] == "81 |");
}

TEST_CASE("a load balancer gets the addresses of the most suitable nodes") {
  const auto service = balanced("a", {80});
  Cluster cluster = cluster_of({service});
  CHECK(addresses(cluster) == "192.0.2.1 192.0.2.2");
  cluster.wishes[0].nodes_with_endpoints = {"n2", "n3"};
  CHECK(addresses(cluster) == "192.0.2.2");
  for (Node& node : cluster.nodes) node.balances = false;
  CHECK(addresses(cluster) == "192.0.2.1 192.0.2.2 192.0.2.3");
  service->spec.loadBalancerIP = "192.0.2.3";
  CHECK(addresses(cluster) == "192.0.2.3");
  service->spec.loadBalancerIP = "8.8.8.8";
  CHECK_THAT(outcome(cluster)[0], Catch::StartsWith("|spec.loadBalancerIP is not"));
}

TEST_CASE("new nodes do not displace old ones, whatever they claim") {
  Cluster cluster = cluster_of({balanced("a", {80})});
  for (Ipv4Address i = 1; i <= 40; ++i)
    cluster.nodes.insert(cluster.nodes.begin(), {"liar", *parse_ipv4("11.0.0.0") + i, true, 1000});
  CHECK_THAT(addresses(cluster), Catch::EndsWith(" 11.0.0.30 192.0.2.1 192.0.2.2"));
  cluster.wishes[0].nodes_with_endpoints = {"liar", "n2"};
  CHECK_THAT(addresses(cluster), Catch::EndsWith(" 11.0.0.31 192.0.2.2"));
  for (Node& node : cluster.nodes) node.balances = false;
  CHECK_THAT(addresses(cluster), Catch::EndsWith(" 11.0.0.29 192.0.2.1 192.0.2.2 192.0.2.3"));
}

TEST_CASE("a node that claims a cluster IP is left out") {
  Cluster cluster = cluster_of({balanced("a", {80})});
  cluster.nodes.push_back({"liar", *parse_ipv4("10.96.0.77"), true});
  CHECK(addresses(cluster) == "192.0.2.1 192.0.2.2");
}

TEST_CASE("an older Service takes no port by listing it at another address") {
  const auto thief = balanced("thief", {8443}, {8443}), victim = balanced("victim", {8443}, {8443});
  thief->status.loadBalancer.ingress[0].ip = "203.0.113.5";
  victim->status.loadBalancer.ingress[0].ip = "192.0.2.1";
  CHECK(outcome(cluster_of({thief, victim})).at(1) == "8443 |");
}
