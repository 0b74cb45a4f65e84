#include "services/controller-manager/controllers/replicaset_plan.h"

#include <catch2/catch.hpp>

namespace coxswain::controllers {
namespace {

using api::apps::v1::ReplicaSet;

constexpr std::int64_t kNow = 1'700'000'000'000;

TEST_CASE("the more expendable pod goes first") {
  struct Row {
    const char* what;
    void (*first)(PodView&);
    void (*second)(PodView&);
  };
  const auto nothing = [](PodView&) {};
  const Row rows[] = {
      {"unassigned", [](PodView& p) { p.node.clear(); }, nothing},
      {"pending", [](PodView& p) { p.phase = "Pending"; }, nothing},
      {"not ready", [](PodView& p) { p.ready = false; }, nothing},
      {"cheaper", [](PodView& p) { p.deletion_cost = -1; }, nothing},
      {"doubled up", [](PodView& p) { p.node = "crowded"; }, nothing},
      {"ready for less long", [](PodView& p) { p.ready_since_ms = kNow - 1000; }, nothing},
      {"restarted more", [](PodView& p) { p.restarts = 3; }, nothing},
      {"younger", [](PodView& p) { p.metadata.created_ms = kNow - 1000; }, nothing},
      {"not ready beats restarts", [](PodView& p) { p.ready = false; }, [](PodView& p) { p.restarts = 9; }},
  };
  for (const auto& row : rows) {
    INFO(row.what);
    PodView base;
    base.node = "n";
    base.phase = "Running";
    base.ready = true;
    base.ready_since_ms = base.metadata.created_ms = kNow - 1'000'000;
    PodView a = base, b = base;
    a.metadata.uid = "z";  // the tie-break would prefer b
    b.metadata.uid = "a";
    row.first(a);
    row.second(b);
    CHECK(more_expendable(a, b, {{"crowded", 3}, {"n", 1}}, kNow));
    CHECK_FALSE(more_expendable(b, a, {{"crowded", 3}, {"n", 1}}, kNow));
  }
}

TEST_CASE("replicaset waits for minReadySeconds and leaves a deleted set alone") {
  ReplicaSet set;
  set.spec.replicas = 3;
  set.spec.minReadySeconds = 10;
  auto pod = std::make_shared<PodView>();
  pod->phase = "Running";
  pod->ready = true;
  pod->ready_since_ms = kNow - 4000;
  auto finished = std::make_shared<PodView>();
  finished->phase = "Failed";
  auto plan = plan_replicaset(set, {pod, finished}, {}, kNow);
  CHECK(plan.create == 2);
  CHECK(plan.status.readyReplicas == 1);
  CHECK(plan.status.availableReplicas == 0);
  CHECK(plan.recheck_ms == 6000);
  set.metadata.deletionTimestamp = api::Time{kNow};
  CHECK(plan_replicaset(set, {pod}, {}, kNow).create == 0);
}

TEST_CASE("pods that fail soon after they were made are replaced more and more slowly") {
  struct Row {
    const char* what;
    std::vector<std::int64_t> failed;  // how many seconds ago these pods were created
    std::int64_t wait_s;               // 0: the missing pods are created now
  };
  for (const Row& row : {
           Row{"no failure", {}, 0},
           Row{"the first one, which fails at once", {0}, 2},
           Row{"the first one, after its wait", {2}, 0},
           Row{"many pods of one round", {0, 0, 0, 1, 1, 2}, 2},
           Row{"the second round", {0, 2}, 4},
           Row{"the third round, in any order", {6, 0, 4, 0, 6}, 8},
           Row{"a pod that ran for a minute", {60}, 0},
           Row{"a pod that ran for a minute, after a round of others", {60, 62, 66}, 0},
           Row{"never longer than five minutes",
               {10, 300, 600, 900, 1200, 1500, 1800, 2100, 2400, 2700},
               290},
           Row{"failures of another day", {0, 86'400, 86'402, 86'406, 86'414}, 2},
       }) {
    INFO(row.what);
    ReplicaSet set;
    set.spec.replicas = 3;
    auto running = std::make_shared<PodView>();
    running->phase = "Running";
    std::vector<PodPointer> pods = {running};
    for (const std::int64_t age_s : row.failed) {
      auto pod = std::make_shared<PodView>();
      pod->phase = "Failed";
      pod->metadata.created_ms = kNow - age_s * 1000;
      pods.push_back(pod);
    }
    const ReplicaSetPlan plan = plan_replicaset(set, pods, {}, kNow);
    CHECK(plan.create == (row.wait_s == 0 ? 2 : 0));
    CHECK(plan.recheck_ms == (row.wait_s == 0 ? -1 : row.wait_s * 1000));
    set.spec.replicas = 0;  // pods are removed without a wait
    CHECK(plan_replicaset(set, pods, {}, kNow).remove.size() == 1);
  }
}

// The case from the bug report: the kubelet refuses 20 pods almost at once.
TEST_CASE("a ReplicaSet whose pods are all refused creates only a few hundred pods per hour") {
  ReplicaSet set;
  set.spec.replicas = 20;
  const std::string phase = GENERATE("Failed", "Succeeded");  // a hostile node can report either
  std::vector<PodPointer> pods;
  for (std::int64_t second = 0; second < 3600 && pods.size() < 1000; ++second) {
    const std::int64_t now = kNow + second * 1000;
    for (int i = plan_replicaset(set, pods, {}, now).create; i > 0; --i) {
      auto pod = std::make_shared<PodView>();
      pod->phase = phase;
      pod->metadata.created_ms = now;
      pods.push_back(pod);
    }
  }
  CHECK(pods.size() >= 10 * 20);
  CHECK(pods.size() <= 20 * 20);
}

TEST_CASE("a node that deletes its pods, and never ends them, gets only a few hundred per hour") {
  ReplicaSet set;
  set.spec.replicas = 3;
  std::vector<PodPointer> pods;
  for (std::int64_t second = 0; second < 3600 && pods.size() < 1000; ++second) {
    const std::int64_t now = kNow + second * 1000;
    for (int i = plan_replicaset(set, pods, {}, now, {}).create; i > 0; --i) {
      auto pod = std::make_shared<PodView>();
      pod->node = "hostile";
      pod->metadata.deleting = true;
      pod->metadata.created_ms = now;
      pods.push_back(pod);
    }
  }
  CHECK(pods.size() > 110);
  CHECK(pods.size() < 200);
}

TEST_CASE("a ReplicaSet whose pods are evicted at once creates only a few hundred pods per hour") {
  ReplicaSet set;
  set.spec.replicas = 20;
  for (const bool stay : {true, false}) {  // whether evicted pods remain as Terminating pods
    std::vector<PodPointer> pods;
    FailedRounds failed;
    int made = 0;
    for (std::int64_t second = 0; second < 3600; ++second) {
      const std::int64_t now = kNow + second * 1000;
      failed = remember_failures(std::move(failed), pods);
      if (!stay) pods.clear();
      for (int i = plan_replicaset(set, pods, {}, now, failed).create; i > 0; --i) {
        auto pod = std::make_shared<PodView>();
        pod->phase = "Pending";
        pod->metadata.deleting = pod->disrupted = true;
        pod->metadata.created_ms = now;
        pods.push_back(pod);
        ++made;
      }
    }
    CHECK(made >= 10 * 20);
    CHECK(made <= 20 * 20);
    CHECK(failed.size() <= 10);
  }
  auto scaled_down = std::make_shared<PodView>();  // a scale-down does not count as a failure
  scaled_down->metadata.deleting = true;
  scaled_down->metadata.created_ms = kNow;
  CHECK(plan_replicaset(set, {scaled_down}, {}, kNow).create == 20);
}

}  // namespace
}  // namespace coxswain::controllers
