#include "services/controller-manager/controllers/disruption_plan.h"

#include <catch2/catch.hpp>

#include "libs/client/codec.h"
#include "libs/common/base/clock.h"

namespace coxswain::controllers {
namespace {

// One letter for each pod: r(eady), u(nready), d(eleting and ready), e(victed, but not deleted yet).
std::vector<PodPointer> pods_of(const std::string& letters) {
  std::vector<PodPointer> out;
  for (const char letter : letters) {
    auto pod = std::make_shared<PodView>();
    pod->metadata.name = letter + std::to_string(out.size());
    pod->ready = letter != 'u';
    pod->metadata.deleting = letter == 'd';
    out.push_back(std::move(pod));
  }
  return out;
}

PodDisruptionBudget budget_of(const std::string& spec) {
  return client::decode<PodDisruptionBudget>(
      json::parse(R"({"metadata":{"name":"b","generation":3},"spec":)" + spec + "}").value());
}

TEST_CASE("how many disruptions a budget allows") {
  struct Row {
    const char* spec;
    const char* pods;
    int scale;
    int expected, wanted, healthy, allowed;
  };
  for (const Row& row : {
           Row{R"({"minAvailable":1})", "rrr", 0, 3, 1, 3, 2},
           Row{R"({"minAvailable":3})", "rrr", 0, 3, 3, 3, 0},
           Row{R"({"minAvailable":5})", "rrr", 0, 3, 5, 3, 0},
           Row{R"({"minAvailable":0})", "", 0, 0, 0, 0, 0},
           Row{R"({"minAvailable":"90%"})", "rrrrrrrrrr", 10, 10, 9, 10, 1},
           Row{R"({"minAvailable":"34%"})", "rrr", 3, 3, 2, 3, 1},
           Row{R"({"maxUnavailable":1})", "rru", 3, 3, 2, 2, 0},
           Row{R"({"maxUnavailable":1})", "rrr", 3, 3, 2, 3, 1},
           Row{R"({"maxUnavailable":9})", "rrr", 3, 3, 0, 3, 3},
           Row{R"({"maxUnavailable":"10%"})", "rrr", 3, 3, 2, 3, 1},
           Row{R"({"maxUnavailable":1})", "rdr", 3, 3, 2, 2, 0},
           Row{R"({"minAvailable":1})", "rer", 0, 3, 1, 2, 1},
           Row{"{}", "rrr", 0, 0, 0, 3, 0},
       }) {
    INFO(row.spec << " " << row.pods);
    PodDisruptionBudget budget = budget_of(row.spec);
    budget.status.disruptedPods = {
        {"e1", api::Time{1'000}}, {"d1", api::Time{1'000}}, {"gone", api::Time{1'000}}};
    const DisruptionPlan plan = plan_disruption(budget, pods_of(row.pods), row.scale, 61'000);
    CHECK(plan.status.expectedPods == row.expected);
    CHECK(plan.status.desiredHealthy == row.wanted);
    CHECK(plan.status.currentHealthy == row.healthy);
    CHECK(plan.status.disruptionsAllowed == row.allowed);
    CHECK(plan.status.observedGeneration == 3);
    REQUIRE(plan.status.conditions.size() == 1);
    CHECK(plan.status.conditions[0].status == (row.allowed > 0 ? "True" : "False"));
    CHECK(plan.status.conditions[0].reason == (row.allowed > 0 ? "SufficientPods" : "InsufficientPods"));
    const bool evicted = std::string(row.pods).contains('e');
    CHECK(plan.status.disruptedPods.size() == (evicted ? 1 : 0));
    CHECK(plan.recheck_ms == (evicted ? 60'000 : -1));
  }
}

TEST_CASE("an eviction that has not happened after two minutes is forgotten") {
  PodDisruptionBudget budget = budget_of(R"({"minAvailable":1})");
  budget.status.disruptedPods = {{"e1", api::Time{1'000}}};
  const DisruptionPlan plan = plan_disruption(budget, pods_of("re"), 0, 121'001);
  CHECK(plan.status.disruptedPods.empty());
  CHECK(plan.status.currentHealthy == 2);
  CHECK(plan.recheck_ms == -1);
}

TEST_CASE("the status of a budget stays as it is when nothing has changed") {
  PodDisruptionBudget budget = budget_of(R"({"minAvailable":1})");
  budget.status = plan_disruption(budget, pods_of("rr"), 0, 1'000).status;
  CHECK(to_json(plan_disruption(budget, pods_of("rr"), 0, 5'000).status) == to_json(budget.status));
  const auto failed = uncounted(budget, "found no controllers for pod \"a\"", 9'000);
  CHECK(failed.disruptionsAllowed == 0);
  CHECK(failed.conditions.at(0).reason == "SyncFailed");
  CHECK(failed.conditions.at(0).lastTransitionTime.unix_ms == 9'000);
}

}  // namespace
}  // namespace coxswain::controllers
