#include "services/controller-manager/controllers/node_lifecycle_plan.h"

#include <catch2/catch.hpp>

#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kNow = 1'700'000'000'000;

TEST_CASE("a silent node becomes unknown and tainted, and recovers") {
  Node node;
  node.status.conditions.push_back({"Ready", "True", {kNow}, {kNow}, "KubeletReady", ""});
  NodeHeartbeat heartbeat;
  auto plan = plan_node(node, "1", heartbeat, 50'000, 1000, kNow);
  CHECK(plan.conditions.empty());
  CHECK_FALSE(plan.taints);
  CHECK(plan.recheck_ms == 50'000);
  CHECK(plan_node(node, "2", heartbeat, 50'000, 30'000, kNow).recheck_ms == 50'000);
  CHECK(plan_node(node, "2", heartbeat, 50'000, 79'999, kNow).conditions.empty());
  plan = plan_node(node, "2", heartbeat, 50'000, 80'000, kNow);
  REQUIRE(plan.conditions.size() == 4);
  CHECK(plan.conditions[0].reason == "NodeStatusUnknown");
  CHECK(plan.mark_pods_not_ready);
  REQUIRE(plan.taints);
  REQUIRE(plan.taints->size() == 2);
  CHECK(plan.taints->at(0).key == "node.kubernetes.io/unreachable");
  node.spec.taints = *plan.taints;
  node.spec.taints.push_back({"mine", "", "NoSchedule", std::nullopt});
  node.status.conditions = {{"Ready", "False", {}, {}, "", ""}, {"MemoryPressure", "True", {}, {}, "", ""}};
  plan = plan_node(node, "3", heartbeat, 50'000, 90'000, kNow + 10'000);
  CHECK(plan.taints->at(2).timeAdded->unix_ms == kNow);
  std::vector<std::string> taints;
  for (const auto& taint : *plan.taints) taints.push_back(taint.key + ":" + taint.effect);
  CHECK(taints == std::vector<std::string>{"mine:NoSchedule", "node.kubernetes.io/not-ready:NoSchedule",
                                           "node.kubernetes.io/not-ready:NoExecute",
                                           "node.kubernetes.io/memory-pressure:NoSchedule"});
  node.spec.taints = {{"node.kubernetes.io/not-ready", "", "NoSchedule", std::nullopt}};
  node.status.conditions = {{"Ready", "True", {}, {}, "", ""}};
  plan = plan_node(node, "4", heartbeat, 50'000, 95'000, kNow);
  REQUIRE(plan.taints);
  CHECK(plan.taints->empty());
  node.spec.taints = {{"node.kubernetes.io/unschedulable", "", "NoExecute", api::Time{kNow}}};  // set by hand
  CHECK_FALSE(plan_node(node, "5", heartbeat, 50'000, 96'000, kNow).taints);
}

TEST_CASE("by default a node may be silent for 50 s: at 49 s it is healthy, at 51 s it is lost") {
  const Settings defaults;
  REQUIRE(defaults.node_monitor_grace_ms == 50'000);
  // Nodes are checked several times within the grace period.
  CHECK(defaults.node_monitor_period_ms == 5'000);
  struct Row {
    std::int64_t silent_ms;
    bool lost;
  };
  for (const Row& row : {Row{49'000, false}, Row{49'999, false}, Row{50'000, true}, Row{51'000, true}}) {
    INFO(row.silent_ms);
    Node node;
    node.status.conditions.push_back({"Ready", "True", {kNow}, {kNow}, "KubeletReady", ""});
    NodeHeartbeat heartbeat;
    const std::int64_t began_ms = 7'000;
    const auto look = [&](std::int64_t ms) {
      return plan_node(node, "same", heartbeat, defaults.node_monitor_grace_ms, began_ms + ms, kNow + ms);
    };
    look(0);
    const NodePlan plan = look(row.silent_ms);
    CHECK(plan.mark_pods_not_ready == row.lost);
    CHECK(plan.taints.has_value() == row.lost);
    REQUIRE(plan.conditions.empty() != row.lost);
    if (row.lost) CHECK(plan.conditions[0].status == "Unknown");
    // A node that is not lost yet is checked again exactly when its grace period ends.
    if (!row.lost) CHECK(plan.recheck_ms == 50'000 - row.silent_ms);
  }
}

TEST_CASE("a user's taint gets a timeAdded, even while no node is ready") {
  Node node;
  node.spec.taints = {{"mine", "", "NoExecute", std::nullopt}, {"other", "", "NoSchedule", std::nullopt}};
  NodeHeartbeat heartbeat;
  const auto look = [&](std::int64_t ms) {
    return plan_node(node, "1", heartbeat, 50'000, 1'000 + ms, kNow + ms).taints;
  };
  const auto taints = look(0);
  REQUIRE(taints);
  CHECK(taints->at(0).timeAdded == api::Time{kNow});
  CHECK_FALSE(taints->at(1).timeAdded);
  CHECK(without_eviction(node.spec.taints, taints));
  node.spec.taints = *taints;
  CHECK_FALSE(look(1'000));
}

TEST_CASE("evictions follow tolerations") {
  using T = api::core::v1::Toleration;
  const Taint unreachable{"node.kubernetes.io/unreachable", "", "NoExecute", api::Time{kNow - 10'000}};
  const T seconds300{unreachable.key, "Exists", "", "NoExecute", 300};
  const T forever{"", "Exists", "", "", std::nullopt};
  struct Row {
    std::vector<Taint> taints;
    std::vector<T> tolerations;
    std::optional<std::int64_t> due;
    std::int64_t bound = kNow - 3'600'000;
  };
  const std::vector<Row> rows = {
      {{}, {}, std::nullopt},
      {{{"x", "", "NoSchedule", std::nullopt}}, {}, std::nullopt},
      {{unreachable}, {}, kNow},
      {{unreachable}, {seconds300}, kNow + 290'000},
      // The toleration starts when the pod is bound. Otherwise pods that arrive on a tainted node would be
      // evicted and replaced in a tight loop.
      {{unreachable}, {seconds300}, kNow + 295'000, kNow - 5'000},
      {{unreachable}, {seconds300}, kNow + 300'000, kNow + 3'600'000},  // the node's clock is ahead
      {{unreachable}, {forever}, std::nullopt},
      {{unreachable}, {{"", "Exists", "", "NoExecute", INT64_MAX}}, kNow - 10'000 + INT32_MAX * 1000LL},
      {{unreachable}, {forever, seconds300}, std::nullopt},
      {{unreachable}, {seconds300, forever}, kNow + 290'000},
      {{unreachable, {"other", "v", "NoExecute", std::nullopt}}, {seconds300}, kNow},
      {{{"other", "v", "NoExecute", std::nullopt}},
       {{"other", "Equal", "v", "", std::nullopt}},
       std::nullopt},
      {{{"other", "v", "NoExecute", std::nullopt}}, {{"other", "Equal", "w", "", std::nullopt}}, kNow},
  };
  for (const auto& row : rows)
    CHECK(eviction_unix_ms(row.taints, api::Tolerations(row.tolerations), row.bound, kNow) == row.due);
}

}  // namespace
}  // namespace coxswain::controllers
