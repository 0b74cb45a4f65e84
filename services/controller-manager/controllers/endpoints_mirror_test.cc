#include "services/controller-manager/controllers/endpoints_mirror.h"

#include <map>
#include <set>
#include <string>
#include <catch2/catch.hpp>

#include "libs/client/codec.h"

namespace coxswain::controllers {
namespace {

Endpoints endpoints(const char* text) {
  const auto parsed = json::parse(text);
  REQUIRE(parsed.ok());
  return client::decode<Endpoints>(*parsed);
}

constexpr const char* kByHand = R"({"metadata":{"namespace":"ns","name":"db","uid":"e","labels":{"tier":"x"}},
  "subsets":[{"addresses":[{"ip":"192.0.2.1"},{"ip":"2001:db8::1"}],"notReadyAddresses":[{"ip":"192.0.2.2"}],
  "ports":[{"name":"sql","port":5432,"protocol":"TCP"}]}]})";

TEST_CASE("hand-written Endpoints are mirrored to a slice, which is not written again") {
  const Endpoints by_hand = endpoints(kByHand);
  SlicePlan plan = plan_mirror(by_hand, {});
  REQUIRE(plan.create.size() == 1);
  EndpointSlice slice = plan.create[0];
  CHECK(slice.metadata.generateName == "db-");
  CHECK(slice.metadata.labels.at("kubernetes.io/service-name") == "db");
  CHECK(slice.metadata.labels.at("endpointslice.kubernetes.io/managed-by") == kMirroredBy);
  CHECK(slice.metadata.labels.at("tier") == "x");
  CHECK(slice.metadata.ownerReferences.at(0).kind == "Endpoints");
  CHECK(slice.metadata.ownerReferences.at(0).uid == "e");
  CHECK(slice.ports.at(0).port == 5432);
  REQUIRE(slice.endpoints.size() == 2);  // IPv4 only
  CHECK(slice.endpoints[0].conditions.ready == true);
  CHECK(slice.endpoints[1].conditions.ready == false);

  slice.metadata.name = "db-1";
  plan = plan_mirror(by_hand, {slice});
  CHECK((plan.create.empty() && plan.update.empty() && plan.remove.empty()));
  Endpoints changed = by_hand;
  changed.subsets[0].notReadyAddresses.clear();
  plan = plan_mirror(changed, {slice});
  REQUIRE(plan.update.size() == 1);
  CHECK(plan.update[0].endpoints.size() == 1);
  CHECK(plan.update[0].metadata.labels.at("endpointslice.kubernetes.io/managed-by") == kMirroredBy);
}

// Lists the addresses of each port, like "80: 10.0.0.1 10.0.0.2!, 81: ...". "!" means not ready.
std::string targets(const std::vector<EndpointSlice>& slices) {
  std::map<std::int32_t, std::set<std::string>> by_port;
  for (const EndpointSlice& slice : slices) {
    for (const auto& port : slice.ports) {
      for (const auto& endpoint : slice.endpoints) {
        const bool is_new = by_port[port.port.value()]
                                .insert(endpoint.addresses[0] + (*endpoint.conditions.ready ? "" : "!"))
                                .second;
        CHECK(is_new);
      }
    }
  }
  std::string out;
  for (const auto& [port, addresses] : by_port) {
    out += (out.empty() ? "" : ", ") + std::to_string(port) + ":";
    for (const std::string& address : addresses) out += " " + address;
  }
  return out;
}

TEST_CASE("subsets with common ports are merged") {
  struct Row {
    const char* subsets;
    const char* wanted;
    std::size_t slices;
  };
  const Row rows[] = {
      {R"({"addresses":[{"ip":"10.0.0.1"}],"ports":[{"port":80}]},
          {"addresses":[{"ip":"10.0.0.2"}],"ports":[{"port":80}]})",
       "80: 10.0.0.1 10.0.0.2", 1},
      {R"({"addresses":[{"ip":"10.0.0.1"}],"ports":[{"name":"a","port":80},{"name":"b","port":81}]},
          {"addresses":[{"ip":"10.0.0.2"}],"ports":[{"name":"b","port":81},{"name":"a","port":80}]})",
       "80: 10.0.0.1 10.0.0.2, 81: 10.0.0.1 10.0.0.2", 1},
      // An address is not ready if any subset lists it as not ready.
      {R"({"notReadyAddresses":[{"ip":"10.0.0.1"}],"ports":[{"port":80}]},
          {"addresses":[{"ip":"10.0.0.1"},{"ip":"10.0.0.2"}],"ports":[{"port":80}]})",
       "80: 10.0.0.1! 10.0.0.2", 1},
      // Only one port in common.
      {R"({"addresses":[{"ip":"10.0.0.1"}],"ports":[{"name":"a","port":80}]},
          {"addresses":[{"ip":"10.0.0.1"},{"ip":"10.0.0.2"}],"ports":[{"name":"a","port":80},{"name":"b","port":81}]})",
       "80: 10.0.0.1 10.0.0.2, 81: 10.0.0.1 10.0.0.2", 2},
      // The same name, but another port.
      {R"({"addresses":[{"ip":"10.0.0.1"}],"ports":[{"port":80}]},
          {"addresses":[{"ip":"10.0.0.2"}],"ports":[{"port":81}]})",
       "80: 10.0.0.1, 81: 10.0.0.2", 2},
  };
  for (const Row& row : rows) {
    INFO(row.subsets);
    const Endpoints by_hand = endpoints(
        (R"({"metadata":{"namespace":"ns","name":"db"},"subsets":[)" + std::string(row.subsets) + "]}")
            .c_str());
    std::vector<EndpointSlice> slices = plan_mirror(by_hand, {}).create;
    CHECK(slices.size() == row.slices);
    CHECK(targets(slices) == row.wanted);
    for (std::size_t i = 0; i < slices.size(); ++i) slices[i].metadata.name = "db-" + std::to_string(i);
    const SlicePlan next = plan_mirror(by_hand, slices);
    CHECK((next.create.empty() && next.update.empty() && next.remove.empty()));
  }
}

TEST_CASE("Endpoints of many subsets become a bounded number of slices, and stay as they are") {
  Endpoints many = endpoints(R"({"metadata":{"namespace":"ns","name":"db"}})");
  many.subsets.resize(3000);
  for (std::size_t i = 0; i < many.subsets.size(); ++i) {
    many.subsets[i].addresses.resize(1);
    many.subsets[i].addresses[0].ip = "10.9.9.9";
    many.subsets[i].ports.resize(1);
    many.subsets[i].ports[0].port = static_cast<std::int32_t>(i + 1);
  }
  SlicePlan plan = plan_mirror(many, {});
  CHECK(plan.create.size() == kMaxMirroredSubsets);
  std::vector<EndpointSlice> slices = std::move(plan.create);
  for (std::size_t i = 0; i < slices.size(); ++i) slices[i].metadata.name = "db-" + std::to_string(i);
  plan = plan_mirror(many, slices);
  CHECK((plan.create.empty() && plan.update.empty() && plan.remove.empty()));

  Endpoints large = endpoints(kByHand);
  large.subsets[0].addresses.assign(5000, large.subsets[0].addresses[0]);
  for (int i = 0; i < 5000; ++i)
    large.subsets[0].addresses[static_cast<std::size_t>(i)].ip =
        "10.9." + std::to_string(i / 250) + "." + std::to_string(i % 250 + 1);
  std::size_t mirrored = 0;
  for (const EndpointSlice& slice : plan_mirror(large, {}).create) mirrored += slice.endpoints.size();
  CHECK(mirrored == kMaxMirroredEndpoints);
}

// Each of 100 ports is in the common subset and in a separate subset, so each port has a different address
// list.
TEST_CASE("overlapping subsets yield only a few endpoints per address") {
  struct Row {
    std::size_t common;  // addresses that all ports have
    std::size_t wanted;
  };
  for (const Row& row : {Row{3, 400}, Row{99, 1000}, Row{999, 4 * 1099}}) {
    INFO(row.common);
    Endpoints by_hand = endpoints(R"({"metadata":{"namespace":"ns","name":"db"}})");
    by_hand.subsets.resize(101);
    const auto add = [&](std::size_t subset, std::size_t number) {
      by_hand.subsets[subset].addresses.emplace_back().ip =
          "10.9." + std::to_string(number / 250) + "." + std::to_string(number % 250 + 1);
    };
    for (std::size_t i = 0; i < row.common; ++i) add(0, i);
    for (std::size_t i = 1; i <= 100; ++i) {
      add(i, 5000 + i);
      by_hand.subsets[i].ports.emplace_back().port = static_cast<std::int32_t>(i);
      by_hand.subsets[0].ports.push_back(by_hand.subsets[i].ports[0]);
    }
    std::vector<EndpointSlice> slices = plan_mirror(by_hand, {}).create;
    std::size_t mirrored = 0;
    for (const EndpointSlice& slice : slices) mirrored += slice.endpoints.size();
    CHECK(mirrored == row.wanted);
    for (std::size_t i = 0; i < slices.size(); ++i) slices[i].metadata.name = "db-" + std::to_string(i);
    const SlicePlan next = plan_mirror(by_hand, slices);
    CHECK((next.create.empty() && next.update.empty() && next.remove.empty()));
  }
}

TEST_CASE("a huge targetRef is not mirrored") {
  Endpoints by_hand = endpoints(kByHand);
  by_hand.subsets.at(0).addresses.at(0).targetRef.emplace().fieldPath.assign(100'000, 'x');
  const auto slices = plan_mirror(by_hand, {}).create;
  REQUIRE_FALSE(slices.empty());
  for (const EndpointSlice& slice : slices) CHECK(json::write(to_json(slice)).size() < 10'000);
}

TEST_CASE("which endpoints are mirrored") {
  Endpoints by_hand = endpoints(kByHand);
  CHECK(wants_mirror(by_hand));
  by_hand.metadata.labels["endpointslice.kubernetes.io/skip-mirror"] = "true";
  CHECK_FALSE(wants_mirror(by_hand));
  by_hand = endpoints(kByHand);
  by_hand.metadata.labels["endpoints.kubernetes.io/managed-by"] =
      "endpoint-controller";  // left over from a removed selector
  CHECK(wants_mirror(by_hand));
  by_hand = endpoints(kByHand);
  by_hand.metadata.annotations["control-plane.alpha.kubernetes.io/leader"] = "{}";
  CHECK_FALSE(wants_mirror(by_hand));
}

}  // namespace
}  // namespace coxswain::controllers
