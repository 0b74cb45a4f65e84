#include "services/controller-manager/controllers/endpoints_plan.h"

#include <catch2/catch.hpp>

#include <set>

#include "libs/client/codec.h"

namespace coxswain::controllers {
namespace {

PodPointer pod(int n, bool ready = true, bool deleting = false) {
  auto p = std::make_shared<PodView>();
  p->metadata.uid = p->metadata.name = "p" + std::to_string(n);
  p->ips = {"10.0." + std::to_string(n / 250) + "." + std::to_string(n % 250 + 1)};
  p->node = "n1";
  p->phase = "Running";
  p->ready = ready;
  p->metadata.deleting = deleting;
  p->named_ports = {{"web", "TCP", n % 2 ? 8080 : 8081}};
  return p;
}
Service service() {
  Service s;
  s.metadata.name = "svc";
  s.metadata.uid = "su";
  s.metadata.namespace_ = "ns";
  s.spec.ports.resize(1);
  s.spec.ports[0].name = "http";
  s.spec.ports[0].port = 80;
  s.spec.ports[0].targetPort = api::IntOrString::of(8000);
  return s;
}
// Returns the slices that exist after the plan is applied.
std::vector<EndpointSlice> apply(std::vector<EndpointSlice> slices, const SlicePlan& plan, int& counter) {
  for (const auto& name : plan.remove)
    std::erase_if(slices, [&](const auto& s) { return s.metadata.name == name; });
  for (const auto& update : plan.update) {
    for (auto& slice : slices) {
      if (slice.metadata.name == update.metadata.name) slice = update;
    }
  }
  for (auto slice : plan.create) {
    slice.metadata.name = slice.metadata.generateName + std::to_string(++counter);
    slices.push_back(slice);
  }
  return slices;
}

TEST_CASE("an endpoint uses the pod's first valid address, and a pod without a valid address is left out") {
  struct Row {
    std::vector<std::string> ips;
    std::string expected;
  };
  const std::vector<Row> rows = {
      {{"10.0.0.9", "10.0.0.10"}, "10.0.0.9"},
      {{"2001:db8::1", "10.0.0.9"}, "10.0.0.9"},
      {{"127.0.0.1", "169.254.0.1", "0.0.0.0", "224.0.0.1", "10.0.0.9"}, "10.0.0.9"},
      {{"::1"}, ""},
      {{"127.0.0.1"}, ""},
      {{}, ""}};
  for (const Row& row : rows) {
    INFO(row.expected << " " << row.ips.size());
    PodView odd = *pod(1);
    odd.ips = row.ips;
    const auto groups = group_endpoints(service(), {std::make_shared<const PodView>(odd), pod(2)}, {});
    std::vector<std::string> found;
    for (const auto& group : groups)
      for (const auto& endpoint : group.endpoints) found.push_back(endpoint.addresses.front());
    std::vector<std::string> expected = {"10.0.0.3"};
    if (!row.expected.empty()) expected.push_back(row.expected);
    std::sort(found.begin(), found.end());
    std::sort(expected.begin(), expected.end());
    CHECK(found == expected);
  }
}

TEST_CASE("conditions: ready, serving, terminating") {
  Service s = service();
  auto groups = group_endpoints(s, {pod(1), pod(2, false), pod(3, true, true)}, {{"n1", "z1"}});
  REQUIRE(groups.size() == 1);
  const auto& e = groups[0].endpoints;
  REQUIRE(e.size() == 3);
  CHECK((*e[0].conditions.ready && *e[0].conditions.serving && !*e[0].conditions.terminating));
  CHECK((!*e[1].conditions.ready && !*e[1].conditions.serving));
  CHECK((!*e[2].conditions.ready && *e[2].conditions.serving && *e[2].conditions.terminating));
  CHECK(*e[0].zone == "z1");
  const auto subsets = plan_subsets(s, groups);
  REQUIRE(subsets.size() == 1);
  CHECK(subsets[0].addresses.size() == 1);
  CHECK(subsets[0].notReadyAddresses.size() == 1);
  s.spec.publishNotReadyAddresses = true;
  groups = group_endpoints(s, {pod(2, false)}, {});
  CHECK(*groups[0].endpoints[0].conditions.ready);
}

TEST_CASE("named ports resolve per pod; a pod without the port is left out") {
  Service s = service();
  s.spec.ports[0].targetPort = api::IntOrString::of(std::string("web"));
  const auto groups = group_endpoints(s, {pod(1), pod(2), pod(3)}, {});
  REQUIRE(groups.size() == 2);
  CHECK(*groups[0].ports[0].port == 8080);
  CHECK(groups[0].endpoints.size() == 2);
  s.spec.ports[0].protocol = "UDP";
  CHECK(group_endpoints(s, {pod(1)}, {}).empty());
}

// Each pod forms a group with all ports of the Service.
TEST_CASE("port lists stay bounded when each pod numbers many ports differently") {
  Service s = service();
  s.spec.ports.resize(4'000);
  for (std::size_t i = 0; i < s.spec.ports.size(); ++i) {
    s.spec.ports[i].name = "p" + std::to_string(i);
    s.spec.ports[i].port = static_cast<std::int32_t>(i + 1);
  }
  s.spec.ports[0].targetPort = api::IntOrString::of(std::string("web"));
  std::vector<PodPointer> pods;
  for (int i = 0; i < 20; ++i) {
    auto one = std::make_shared<PodView>(*pod(i));
    one->named_ports[0].port = 1'000 + i / 2;
    pods.push_back(one);
  }
  std::size_t left_out = 0;
  const auto groups = group_endpoints(s, pods, {}, &left_out);
  std::size_t ports = 0;
  for (const auto& group : groups) ports += group.ports.size();
  CHECK(ports == 8'000);
  CHECK(left_out == 16);
  s.spec.ports.resize(100);
  left_out = 0;
  CHECK(group_endpoints(s, pods, {}, &left_out).size() == 10);
  CHECK(left_out == 0);
}

TEST_CASE("slices have the labels of their Service, unless these are large") {
  Service s = service();
  s.metadata.labels["app"] = "web";
  const auto labels = [&s] {
    return plan_slices(s, group_endpoints(s, {pod(1)}, {}), {}).create.at(0).metadata.labels;
  };
  CHECK(labels().at("app") == "web");
  for (int i = 0; i < 300; ++i) s.metadata.labels["l" + std::to_string(i)] = std::string(60, 'x');
  CHECK(labels().size() == 2);
  CHECK(labels().at("kubernetes.io/service-name") == "svc");
}

TEST_CASE(
    "slices: they have at most 100 endpoints and are stable; empty slices are deleted, except the last") {
  const Service s = service();
  std::vector<PodPointer> pods;
  for (int i = 0; i < 250; ++i) pods.push_back(pod(i));
  int counter = 0;
  auto slices = apply({}, plan_slices(s, group_endpoints(s, pods, {}), {}), counter);
  REQUIRE(slices.size() == 3);
  CHECK(slices[0].metadata.labels.at("kubernetes.io/service-name") == "svc");
  auto plan = plan_slices(s, group_endpoints(s, pods, {}), slices);
  CHECK((plan.create.empty() && plan.update.empty() && plan.remove.empty()));

  pods[5] = pod(5, false);  // one readiness change touches one slice
  plan = plan_slices(s, group_endpoints(s, pods, {}), slices);
  CHECK(plan.update.size() == 1);
  slices = apply(slices, plan, counter);

  pods.erase(pods.begin() + 10);
  pods.push_back(pod(300));  // replacing a pod changes only one slice
  plan = plan_slices(s, group_endpoints(s, pods, {}), slices);
  CHECK(plan.update.size() == 1);
  slices = apply(slices, plan, counter);
  std::set<std::string> seen;
  for (const auto& slice : slices) {
    CHECK(slice.endpoints.size() <= kMaxEndpointsPerSlice);
    for (const auto& e : slice.endpoints) CHECK(seen.insert(e.targetRef->uid).second);
  }
  CHECK(seen.size() == 250);

  slices = apply(slices, plan_slices(s, {}, slices), counter);
  REQUIRE(slices.size() == 1);
  CHECK(slices[0].endpoints.empty());
  plan = plan_slices(s, {}, slices);
  CHECK((plan.create.empty() && plan.update.empty() && plan.remove.empty()));
  slices = apply(slices, plan_slices(s, group_endpoints(s, {pod(1)}, {}), slices), counter);
  CHECK(slices.size() == 1);
}

TEST_CASE("trafficDistribution gives hints to endpoints") {
  const auto pod = std::make_shared<PodView>();
  pod->node = "n";
  pod->ips = {"10.244.0.2"};
  pod->ready = true;
  const auto hints = [&](std::optional<std::string> distribution, const char* zone) {
    Service wanting;
    wanting.spec.trafficDistribution = std::move(distribution);
    return json::write(
        to_json(group_endpoints(wanting, {pod}, {{"n", zone}}).at(0).endpoints.at(0))["hints"]);
  };
  CHECK(hints({}, "z") == "null");
  CHECK(hints("PreferSameZone", "") == "null");
  CHECK(hints("PreferClose", "z") == R"({"forZones":[{"name":"z"}]})");
  CHECK(hints("PreferSameNode", "") == R"({"forNodes":[{"name":"n"}]})");
}

}  // namespace
}  // namespace coxswain::controllers
