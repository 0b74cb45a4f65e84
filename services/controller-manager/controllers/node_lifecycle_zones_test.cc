#include "services/controller-manager/controllers/node_lifecycle_zones.h"

#include <catch2/catch.hpp>

#include "services/controller-manager/controllers/node_lifecycle_plan.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("a node that changes its zone again and again leaves no zones behind") {
  NodeZones zones;
  zones.set("healthy", "a", true);
  zones.set("lost", "b", false);
  CHECK(zones.take_turn_ms("b", 0, "lost") == 0);
  for (int i = 0; i < 100; ++i) zones.set("lost", std::to_string(i), false);
  zones.set("lost", "b", false);
  CHECK(zones.zone_count() == 2);
  CHECK(zones.take_turn_ms("b", 1, "lost") > 0);
}

TEST_CASE("the state of a zone") {
  struct Row {
    int ready, not_ready;
    ZoneState state;
  };
  for (const Row& row : std::initializer_list<Row>{{0, 0, ZoneState::kNormal},
                                                   {1, 0, ZoneState::kNormal},
                                                   {0, 1, ZoneState::kFullDisruption},
                                                   {0, 9, ZoneState::kFullDisruption},
                                                   // Only two nodes (66 %) are not ready.
                                                   {1, 2, ZoneState::kNormal},
                                                   {2, 3, ZoneState::kPartialDisruption},
                                                   {9, 11, ZoneState::kPartialDisruption},  // 55 %
                                                   {10, 11, ZoneState::kNormal}}) {
    INFO(row.ready << " ready, " << row.not_ready << " not");
    CHECK(zone_state(row.ready, row.not_ready) == row.state);
  }
}

TEST_CASE("turns: each zone evicts one node per 10 s, and no node when all zones are down") {
  NodeZones zones;
  CHECK_FALSE(zones.all_disrupted());
  zones.set("a1", "a", false);
  CHECK(zones.all_disrupted());
  CHECK(zones.take_turn_ms("a", 0, "lost") > 0);
  zones.set("b1", "b", true);
  CHECK_FALSE(zones.all_disrupted());
  zones.set("a2", "a", false);
  CHECK(zones.take_turn_ms("a", 1'000, "lost") == 0);  // a zone that is fully down evicts at the normal rate
  CHECK(zones.take_turn_ms("a", 1'001, "lost") == 5'000);
  CHECK(zones.take_turn_ms("a", 10'500, "lost") == 500);
  CHECK(zones.take_turn_ms("a", 11'000, "lost") == 0);
  zones.set("b2", "b", false);
  CHECK(zones.take_turn_ms("b", 11'000, "lost") == 0);  // zones do not wait for each other
  zones.set("b1", "b", false);
  CHECK(zones.all_disrupted());
  zones.remove("a1");
  zones.set("a2", "a", true);
  CHECK_FALSE(zones.all_disrupted());
}

TEST_CASE("turns: a zone that is mostly down evicts slowly when large, not at all when small") {
  NodeZones zones;
  const auto fill = [&](const char* zone, int ready, int not_ready) {
    for (int i = 0; i < ready + not_ready; ++i) zones.set(zone + std::to_string(i), zone, i < ready);
  };
  fill("small", 10, 40);
  fill("large", 11, 40);
  CHECK(zones.take_turn_ms("small", 0, "lost") > 0);
  CHECK(zones.take_turn_ms("large", 0, "lost") == 0);
  CHECK(zones.take_turn_ms("large", 99'999, "lost") == 1);
  CHECK(zones.take_turn_ms("large", 100'000, "lost") == 0);
}

TEST_CASE("a lost node gets its NoExecute taint in its turn, and loses the taint when all nodes are lost") {
  const Taint no_schedule{"node.kubernetes.io/unreachable", "", "NoSchedule", std::nullopt};
  const Taint no_execute{"node.kubernetes.io/unreachable", "", "NoExecute", std::nullopt};
  const Taint swapped{"node.kubernetes.io/not-ready", "", "NoExecute", std::nullopt};
  const Taint own{"mine", "", "NoExecute", std::nullopt};
  const std::vector<Taint> wanted{own, no_schedule, no_execute};
  const auto size_of = [](const std::optional<std::vector<Taint>>& taints) {
    return taints ? taints->size() : 99;
  };
  CHECK(wants_eviction_turn({own}, wanted));
  CHECK_FALSE(wants_eviction_turn({own}, {own, no_schedule}));
  CHECK_FALSE(wants_eviction_turn({swapped}, wanted));  // one eviction taint only replaces the other
  CHECK(size_of(without_eviction({own}, wanted)) == 2);
  CHECK(size_of(without_eviction({own, no_schedule}, wanted)) == 99);  // nothing to write
  CHECK(size_of(without_eviction({own, no_schedule, no_execute}, std::nullopt)) == 2);
}

TEST_CASE("the zones that a node has left are forgotten") {
  NodeZones zones;
  zones.set("healthy", "home", true);
  for (int second = 0; second < 1'000; ++second) {
    zones.set("moving", std::to_string(second), false);
    zones.take_turn_ms(std::to_string(second), second * 1'000, "lost");
  }
  CHECK(zones.zone_count() < 110);
}

TEST_CASE("turns: a node that asks sooner does not pass one that has waited longer") {
  NodeZones zones;
  zones.set("healthy", "a", true);
  CHECK(zones.take_turn_ms("a", 0, "hostile") == 0);
  CHECK(zones.take_turn_ms("a", 5'000, "lost") > 0);
  CHECK(zones.take_turn_ms("a", 10'000, "hostile") > 0);
  CHECK(zones.take_turn_ms("a", 10'020, "lost") == 0);
  CHECK(zones.take_turn_ms("a", 20'020, "next") == 0);  // the hostile node has left the queue
}

}  // namespace
}  // namespace coxswain::controllers
