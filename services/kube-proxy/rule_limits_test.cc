// Tests what the rules of Services cost, and which values are left out.
#include <algorithm>
#include <memory>
#include <set>
#include <string>

#include <catch2/catch.hpp>

#include "services/kube-proxy/plan.h"
#include "services/kube-proxy/proxy.h"
#include "services/kube-proxy/test_node.h"
#include "services/kube-proxy/test_objects.h"

namespace coxswain::proxy::route_testing {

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
    CHECK(complaints[0].message.contains(row.complaint));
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

}  // namespace coxswain::proxy::route_testing
