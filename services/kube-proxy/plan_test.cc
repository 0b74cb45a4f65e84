// Tests which endpoints the clients of a Service reach.
#include <memory>
#include <string>
#include <vector>

#include <catch2/catch.hpp>

#include "services/kube-proxy/fake_kernel.h"
#include "services/kube-proxy/plan.h"
#include "services/kube-proxy/test_node.h"
#include "services/kube-proxy/test_objects.h"

namespace coxswain::proxy::route_testing {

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

}  // namespace coxswain::proxy::route_testing
