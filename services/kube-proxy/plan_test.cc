// Tests the rules of a Service by their effect: they are loaded into a model of the kernel, and packets are
// sent through it.
#include "services/kube-proxy/plan.h"

#include <catch2/catch.hpp>

#include "libs/common/base/own_addresses.h"

#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/proxy.h"
#include "services/kube-proxy/test_objects.h"

using namespace coxswain;
using namespace coxswain::proxy;

namespace {

using Endpoints = std::set<std::pair<std::string, int>>;

constexpr const char* kPort = R"("ports":[{"name":"http","port":80,"protocol":"TCP"}])";
constexpr const char* kTwo = R"({"addresses":["10.244.0.2"],"nodeName":"n1","conditions":{"ready":true}},
  {"addresses":["10.244.1.3"],"nodeName":"n2","conditions":{"ready":true}})";
const Endpoints kBoth{{"10.244.0.2", 8080}, {"10.244.1.3", 8080}};
constexpr const char* kPod = "10.244.0.9";
constexpr const char* kOutside = "198.51.100.7";
constexpr const char* kNode = "192.0.2.10";

ProxySettings around(const std::string& node = "n1") {
  ProxySettings out{
      node, Range::parse("10.244.0.0/16"), Range::parse("10.96.0.0/16"), {{*parse_ipv4("192.0.2.10"), 6443}}};
  out.clients = {Range::parse("198.51.100.0/24")};
  return out;
}

// One node with some Services.
struct Node {
  explicit Node(std::vector<ServiceInput> services, const ProxySettings& settings = around()) {
    kernel.own_addresses = {*parse_ipv4(kNode)};
    const auto synced = proxy.sync(settings, services, 0);
    if (!synced.ok()) FAIL(synced.error().message);
  }
  Outcome send(const std::string& from, const std::string& to, int port, int protocol = 6) const {
    return kernel.route({*parse_ipv4(from), *parse_ipv4(to), static_cast<std::uint16_t>(port),
                         static_cast<std::uint8_t>(protocol)});
  }
  Endpoints ask(const std::string& from, const std::string& to, int port, int protocol = 6) const {
    Endpoints out;
    for (const auto& [address, number] : send(from, to, port, protocol).endpoints)
      out.emplace(ipv4_text(address), number);
    return out;
  }
  FakeKernel kernel;
  Proxy proxy{kernel};
};

ServiceInput web(const std::string& spec, std::vector<EndpointSlicePtr> slices = {make_slice(kTwo)}) {
  return {"ns/web", make_service("ns/web", R"("clusterIP":"10.96.0.5",)" + spec), std::move(slices)};
}

}  // namespace

TEST_CASE("a Service that belongs to another proxy gets no rules") {
  const auto ports = [](const std::string& name, const std::string& label) {
    auto service = std::make_shared<api::core::v1::Service>(
        *make_service(name, R"("clusterIP":"10.96.0.1","ports":[{"name":"http","port":80}])"));
    if (!label.empty()) service->metadata.labels[label] = "other";
    return plan_service(*service, {make_slice(R"({"addresses":["10.244.0.2"]})")}, {}).ports.size();
  };
  CHECK(ports("ns/web", "") == 1);
  CHECK(ports("ns/web", "app") == 1);
  CHECK(ports("ns/web", "service.kubernetes.io/service-proxy-name") == 0);
  CHECK(ports("ns/web", "service.kubernetes.io/headless") == 1);  // this label counts only for slices
  // All pods need this Service, so a label must not disable it.
  CHECK(ports("default/kubernetes", "service.kubernetes.io/service-proxy-name") == 1);
}

TEST_CASE("a slice with the label headless is not routed") {
  const auto slice =
      std::make_shared<api::discovery::v1::EndpointSlice>(*make_slice(R"({"addresses":["10.244.0.2"]})"));
  slice->metadata.labels["service.kubernetes.io/headless"] = "";
  CHECK(Node({web(kPort, {slice})}).send(kPod, "10.96.0.5", 80).otherwise == Outcome::kRejected);
}

TEST_CASE("a ClusterIP spreads over its ready endpoints") {
  const Node node({web(kPort)});
  CHECK(node.ask(kPod, "10.96.0.5", 80) == kBoth);
  CHECK(node.ask(kNode, "10.96.0.5", 80) == kBoth);
  CHECK_FALSE(node.send(kPod, "10.96.0.5", 80).masqueraded);
  // The client could not receive a reply from a pod's address.
  CHECK(node.send(kOutside, "10.96.0.5", 80).masqueraded);
  CHECK(node.kernel.reaches_itself(*parse_ipv4("10.244.0.2")));
  CHECK_FALSE(node.kernel.reaches_itself(*parse_ipv4("10.244.1.3")));  // this pod is on another node
}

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

TEST_CASE("which endpoints are used") {
  struct Row {
    const char* why;
    const char* endpoints;
    Endpoints used;
  };
  const Row rows[] = {
      {"not ready is left out",
       R"({"addresses":["1.1.1.1"],"conditions":{"ready":false}},{"addresses":["1.1.1.2"],"conditions":{"ready":true}})",
       {{"1.1.1.2", 8080}}},
      {"no word means ready", R"({"addresses":["1.1.1.1"]})", {{"1.1.1.1", 8080}}},
      {"terminating but serving is the last resort",
       R"({"addresses":["1.1.1.1"],"conditions":{"ready":false,"serving":true,"terminating":true}})",
       {{"1.1.1.1", 8080}}},
      {"and only that",
       R"({"addresses":["1.1.1.1"],"conditions":{"ready":false,"serving":true,"terminating":true}},{"addresses":["1.1.1.2"],"conditions":{"ready":true}})",
       {{"1.1.1.2", 8080}}},
      {"what is no address of a pod is left out",
       R"({"addresses":["127.0.0.1"]},{"addresses":["169.254.169.254"]},{"addresses":["0.0.0.0"]},{"addresses":["224.0.0.1"]},
          {"addresses":["255.255.255.255"]},{"addresses":["::1"]},{"addresses":["example.com"]},{"addresses":[]},{"addresses":["1.1.1.2"]})",
       {{"1.1.1.2", 8080}}},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    CHECK(Node({web(kPort, {make_slice(row.endpoints)})}).ask(kPod, "10.96.0.5", 80) == row.used);
  }
}

TEST_CASE("if slices have different port numbers, each endpoint is reached on its own slice's port") {
  const auto slices =
      std::vector{make_slice(R"({"addresses":["1.1.1.1"]},{"addresses":["1.1.1.2"]})"),
                  make_slice(R"({"addresses":["1.1.1.3"]})", R"({"name":"http","port":9090})"),
                  make_slice(R"({"addresses":["1.1.1.4"]})", R"({"name":"other","port":1})")};
  CHECK(Node({web(kPort, slices)}).ask(kPod, "10.96.0.5", 80) ==
        Endpoints{{"1.1.1.1", 8080}, {"1.1.1.2", 8080}, {"1.1.1.3", 9090}});
}

TEST_CASE("packets to a ClusterIP without endpoints are rejected or dropped") {
  Node node({web(kPort, {}),
             {"ns/headless", make_service("ns/headless", R"("clusterIP":"None",)" + std::string(kPort)), {}},
             {"ns/named", make_service("ns/named", R"("type":"ExternalName","externalName":"x")"), {}}});
  CHECK(node.send(kPod, "10.96.0.5", 80).otherwise == Outcome::kRejected);      // no endpoints
  CHECK(node.send(kPod, "10.96.0.5", 81).otherwise == Outcome::kRejected);      // no such port
  CHECK(node.send(kPod, "10.96.0.5", 80, 17).otherwise == Outcome::kRejected);  // no such port of UDP
  CHECK(node.send(kNode, "10.96.0.5", 81).otherwise == Outcome::kRejected);
  CHECK(node.send(kPod, "10.96.0.6", 80).otherwise == Outcome::kDropped);  // no Service's address
  CHECK(node.send(kPod, kOutside, 80).otherwise == Outcome::kPasses);
  CHECK(node.proxy.sync(around(), {{"ns/web", nullptr, {}}}, 0).ok());
  CHECK(node.send(kPod, "10.96.0.5", 80).otherwise == Outcome::kDropped);
}

TEST_CASE("node ports and external addresses") {
  const std::string spec =
      R"("type":"NodePort","externalIPs":["192.0.2.9"],"ports":[{"name":"http","port":80,"nodePort":30080}])";
  const Node node({web(spec)});
  CHECK(node.ask(kOutside, kNode, 30080) == kBoth);
  CHECK(node.send(kOutside, kNode, 30080).masqueraded);  // answers must come back through this node
  CHECK(node.ask(kOutside, "192.0.2.9", 80) == kBoth);
  CHECK(node.ask(kPod, "198.51.100.7", 30080).empty());
  CHECK(node.ask(kNode, "127.0.0.1", 30080).empty());
  const Node nothing({web(spec, {})});
  CHECK(nothing.send(kOutside, kNode, 30080).otherwise == Outcome::kRejected);
  // Docker cannot redirect the packet to a pod with this host port, whether or not the Service has endpoints.
  for (const Node* each : {&node, &nothing}) {
    for (const char* client : {kOutside, kPod, kNode}) CHECK(each->send(client, kNode, 30080).settled);
    CHECK_FALSE(each->send(kOutside, kNode, 30081).settled);  // other host ports still reach their pods
  }
  CHECK(nothing.send(kOutside, "192.0.2.9", 80).otherwise == Outcome::kRejected);
}

TEST_CASE("external Local: outside clients stay on the node, pods and the node itself go everywhere") {
  const std::string spec =
      R"("type":"NodePort","externalTrafficPolicy":"Local","ports":[{"name":"http","port":80,"nodePort":30080}])";
  for (const char* name : {"n1", "n3"}) {
    const Node node({web(spec)}, around(name));
    CHECK(node.ask(kPod, kNode, 30080) == kBoth);
    CHECK(node.ask(kNode, kNode, 30080) == kBoth);
    CHECK(node.send(kNode, kNode, 30080).masqueraded);
  }
  const Node one({web(spec)});
  CHECK(one.ask(kOutside, kNode, 30080) == Endpoints{{"10.244.0.2", 8080}});
  CHECK_FALSE(one.send(kOutside, kNode, 30080).masqueraded);
  CHECK(Node({web(spec)}, around("n3")).send(kOutside, kNode, 30080).otherwise == Outcome::kDropped);
  // KEP-1669: the local terminating endpoint gets the remaining traffic, although other nodes have ready
  // endpoints.
  const Node draining({web(
      spec,
      {make_slice(
          R"({"addresses":["10.244.0.2"],"nodeName":"n1","conditions":{"ready":false,"serving":true,"terminating":true}},
         {"addresses":["10.244.1.3"],"nodeName":"n2","conditions":{"ready":true}})")})});
  CHECK(draining.ask(kOutside, kNode, 30080) == Endpoints{{"10.244.0.2", 8080}});
  CHECK(draining.ask(kPod, kNode, 30080) == Endpoints{{"10.244.1.3", 8080}});
}

TEST_CASE("internal Local: only the node's own endpoints are used") {
  const std::string spec = R"("internalTrafficPolicy":"Local",)" + std::string(kPort);
  CHECK(Node({web(spec)}).ask(kPod, "10.96.0.5", 80) == Endpoints{{"10.244.0.2", 8080}});
  CHECK(Node({web(spec)}, around("n3")).send(kPod, "10.96.0.5", 80).otherwise == Outcome::kDropped);
  CHECK(Node({web(spec, {})}).send(kPod, "10.96.0.5", 80).otherwise == Outcome::kRejected);
}

TEST_CASE("hints prefer the same node, then the same zone, but only if all ready endpoints have them") {
  const std::string hinted = R"(
    {"addresses":["10.244.0.2"],"hints":{"forNodes":[{"name":"n1"}],"forZones":[{"name":"a"}]}},
    {"addresses":["10.244.1.2"],"hints":{"forNodes":[{"name":"n2"}],"forZones":[{"name":"a"}]}},
    {"addresses":["10.244.2.2"],"hints":{"forNodes":[{"name":"n3"}],"forZones":[{"name":"b"}]}},
    {"addresses":["10.244.2.3"],"conditions":{"ready":false}})";
  const auto reached = [&](const char* node, const char* zone, const char* more = "") {
    ProxySettings settings = around(node);
    settings.zone = zone;
    return Node({web(kPort, {make_slice(hinted + more)})}, settings).ask(kPod, "10.96.0.5", 80);
  };
  CHECK(reached("n1", "a") == Endpoints{{"10.244.0.2", 8080}});
  CHECK(reached("n4", "a") == Endpoints{{"10.244.0.2", 8080}, {"10.244.1.2", 8080}});
  CHECK(reached("n4", "c").size() == 3);
  CHECK(reached("n1", "a", R"(,{"addresses":["10.244.2.4"]})").size() == 4);
}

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
        if (reserved)
          CHECK(complaints[0].message.find("port " + std::to_string(port) + " is reserved") !=
                std::string::npos);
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
       {R"("type":"NodePort","ports":[{"name":"http","protocol":"UDP","port":80,"nodePort":10053}])",
        R"("externalIPs":["192.0.2.200"],"ports":[{"name":"http","protocol":"UDP","port":10053}])"}) {
    INFO(spec);
    Node node({web(spec)});
    const auto complaints = node.proxy.take_complaints();
    REQUIRE(complaints.size() == 1);
    CHECK(complaints[0].message.find("port 10053 is reserved") != std::string::npos);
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
    CHECK(complaints[0].message.find("nodePort " + std::to_string(port)) != std::string::npos);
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

TEST_CASE("adding or removing a node changes one set element") {
  Node node({web(kPort)});
  const std::size_t size = node.kernel.size();
  ProxySettings settings = around();
  for (const std::set<Address>& nodes : {std::set<Address>{1, 2}, {2, 3, 4}, {}}) {
    settings.nodes = nodes;
    REQUIRE(node.proxy.sync(settings, {}, 0).ok());
    CHECK(node.kernel.size() == size + nodes.size());
  }
  CHECK(node.kernel.transactions.back().size() == 3);
}

TEST_CASE("unusable values are left out and reported") {
  struct Row {
    const char* spec;
    const char* complaint;
  };
  const Row rows[] = {
      {R"("externalIPs":["2001:db8::1"],"ports":[{"name":"http","port":80}])",
       "externalIPs 2001:db8::1: not an IPv4"},
      {R"("externalIPs":["255.255.255.255","224.1.1.1","0.0.0.1"],"ports":[{"name":"http","port":80}])",
       "0.0.0.1: not an address"},
      {R"("ports":[{"name":"http","port":80},{"name":"x","port":80},{"name":"y","port":99999}])",
       "port 80/: the Service lists this port twice"},
      {R"("ports":[{"name":"http","port":80},{"name":"x","port":81,"protocol":"}; flush ruleset"}])",
       "81/}; flush ruleset: not"},
  };
  for (const Row& row : rows) {
    INFO(row.spec);
    Node node({web(row.spec)});
    CHECK(node.ask(kPod, "10.96.0.5", 80) == kBoth);
    const auto complaints = node.proxy.take_complaints();
    REQUIRE(complaints.size() == 1);
    INFO(complaints[0].message);
    CHECK(complaints[0].message.find(row.complaint) != std::string::npos);
  }
}

TEST_CASE("a Service costs the sum of its ports and endpoints") {
  const auto size_with = [](int ports, int endpoints, const char* affinity) {
    std::string service_ports, slice_ports, addresses;
    for (int i = 1; i <= ports; ++i) {
      const std::string name = (i > 1 ? ",{\"name\":\"p" : "{\"name\":\"p") + std::to_string(i) +
                               "\",\"port\":" + std::to_string(i) + "}";
      service_ports += name, slice_ports += name;
    }
    for (int i = 0; i < endpoints; ++i)
      addresses += (i > 0 ? ",{\"addresses\":[\"10.244." : "{\"addresses\":[\"10.244.") +
                   std::to_string(i / 250) + "." + std::to_string(i % 250 + 1) + "\"]}";
    const Node node(
        {web(R"("sessionAffinity":")" + std::string(affinity) + R"(","ports":[)" + service_ports + "]",
             {make_slice(addresses, slice_ports)})});
    CHECK(node.ask(kPod, "10.96.0.5", ports).size() == static_cast<std::size_t>(endpoints));
    return static_cast<int>(node.kernel.size());
  };
  for (const char* affinity : {"None", "ClientIP"}) CHECK(size_with(400, 1000, affinity) < 6 * (400 + 1000));
  std::string many = R"("externalIPs":["192.0.2.1")", ports;
  for (int i = 0; i < 1000; ++i)
    many += ",\"198.51." + std::to_string(i / 250) + "." + std::to_string(i % 250 + 1) + "\"";
  for (int i = 0; i < 1000; ++i) ports += (i > 0 ? "," : "") + ("{\"port\":" + std::to_string(i + 1)) + "}";
  Node node({web(many + "],\"ports\":[" + ports + "]")});
  CHECK(node.kernel.size() < 20'000);
  CHECK(node.proxy.take_complaints().size() == 1);
}

// The time that the kernel needs grows with the square of the rules that use one map.
TEST_CASE("the rules that use one map are limited") {
  const auto [affinity, most] = GENERATE(std::pair("None", 2'000), std::pair("ClientIP", 500));
  std::string ports;
  for (int i = 1; i <= 2'100; ++i)
    ports += (i > 1 ? ",{\"name\":\"p" : "{\"name\":\"p") + std::to_string(i) +
             "\",\"port\":" + std::to_string(i) + "}";
  const ServiceInput input =
      web(R"("sessionAffinity":")" + std::string(affinity) + R"(","ports":[)" + ports + "]",
          {make_slice(R"({"addresses":["10.244.1.1"]})", ports)});
  Node node({input});
  CHECK(node.ask(kPod, "10.96.0.5", most).count({"10.244.1.1", most}) == 1);
  CHECK(node.ask(kPod, "10.96.0.5", most + 1).count({"10.244.1.1", most + 1}) == 0);
  CHECK(node.proxy.take_complaints().size() == 1);

  Ruleset ruleset;
  Changes changes;
  ruleset.reset(around(), {}, changes);
  const auto maps = [&changes] {
    return std::ranges::count_if(changes.commands, [](const auto& command) {
      return std::holds_alternative<netfilter::AddSet>(command);
    });
  };
  ServicePlan plan = plan_service(*input.service, input.slices, around());
  plan.affinity_s = 0;
  const auto before = maps();
  for (const char* name : {"ns/a", "ns/b", "ns/c"}) {
    plan.name = name;
    ruleset.set(std::make_shared<const ServicePlan>(plan), changes);
  }
  CHECK(maps() == before + 3);  // such Services share no map of endpoints
}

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
