#include "services/controller-manager/controllers/statefulset_plan.h"

#include <catch2/catch.hpp>

#include "libs/controllers/revision_history.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kNow = 1'700'000'000'000;
const StatefulRevisions kRevisions{"old", "new"};

// "web-0:old:ready": a pod that was created from the revision `old`. The states are ready, unready, pending,
// leaving (it is being deleted), failed and young (ready since a second ago).
PodPointer pod(const std::string& text) {
  const auto first = text.find(':');
  const auto second = text.find(':', first + 1);
  const std::string state = text.substr(second + 1);
  auto out = std::make_shared<PodView>();
  out->metadata.name = text.substr(0, first);
  out->metadata.labels[std::string(kRevisionLabel)] = text.substr(first + 1, second - first - 1);
  out->metadata.labels["statefulset.kubernetes.io/pod-name"] = out->metadata.name;
  out->metadata.created_ms = kNow - 3'600'000;
  out->metadata.deleting = state == "leaving";
  out->phase = state == "failed" ? "Failed" : state == "pending" ? "Pending" : "Running";
  out->ready = state == "ready" || state == "young";
  out->ready_since_ms = state == "young" ? kNow - 1000 : kNow - 3'600'000;
  return out;
}

std::string written(const StatefulSetPlan& plan) {
  std::string out;
  const auto add = [&](const std::string& part) { out += (out.empty() ? "" : " ") + part; };
  for (const auto& made : plan.create)
    add("+" + std::to_string(made.ordinal) + (made.updated ? ":new" : ":old"));
  for (const auto& gone : plan.remove) add("-" + gone->metadata.name);
  return out;
}

StatefulSet stateful_set(int replicas, bool parallel = false) {
  StatefulSet set;
  set.metadata.name = "web";
  set.spec.replicas = replicas;
  set.spec.minReadySeconds = 10;
  set.spec.podManagementPolicy = parallel ? "Parallel" : "OrderedReady";
  set.spec.updateStrategy.type = "RollingUpdate";
  set.spec.updateStrategy.rollingUpdate.emplace().partition = 0;
  return set;
}

StatefulSetPlan plan_for(const StatefulSet& set, const std::vector<std::string>& texts) {
  std::vector<PodPointer> pods;
  for (const auto& text : texts) pods.push_back(pod(text));
  return plan_statefulset(set, pods, kRevisions, {}, kNow);
}

TEST_CASE("a StatefulSet makes and removes its pods in their order, unless it is Parallel") {
  struct Row {
    const char* what;
    int replicas;
    std::vector<std::string> pods;
    const char* ordered;
    const char* parallel;
  };
  for (const Row& row : {
           Row{"the first pod", 3, {}, "+0:new", "+0:new +1:new +2:new"},
           Row{"the first one is not ready", 3, {"web-0:new:unready"}, "", "+1:new +2:new"},
           Row{"the first one is ready, but not for long enough",
               3,
               {"web-0:new:young"},
               "",
               "+1:new +2:new"},
           Row{"the first one is available", 3, {"web-0:new:ready"}, "+1:new", "+1:new +2:new"},
           Row{"one in the middle is gone", 3, {"web-0:new:ready", "web-2:new:ready"}, "+1:new", "+1:new"},
           Row{"one is leaving", 3, {"web-0:new:leaving", "web-1:new:ready"}, "", "+2:new"},
           Row{"one has failed", 2, {"web-0:new:failed"}, "-web-0", "+1:new -web-0"},
           Row{"complete", 2, {"web-0:new:ready", "web-1:new:ready"}, "", ""},
           Row{"smaller",
               1,
               {"web-0:new:ready", "web-1:new:ready", "web-2:new:ready"},
               "-web-2",
               "-web-2 -web-1"},
           Row{"smaller, and the last one is leaving",
               1,
               {"web-0:new:ready", "web-1:new:ready", "web-2:new:leaving"},
               "",
               "-web-1"},
           Row{"smaller, but a pod that stays is not ready",
               1,
               {"web-0:new:unready", "web-1:new:ready"},
               "",
               "-web-1"},
           Row{"smaller, and only the last one is not ready",
               1,
               {"web-0:new:ready", "web-1:new:unready"},
               "-web-1",
               "-web-1"},
           Row{"to zero, and no pod is ready",
               0,
               {"web-0:new:unready", "web-1:new:unready"},
               "",
               "-web-1 -web-0"},
           Row{"pods of others", 1, {"web-0:new:ready", "web-01:new:ready", "web-x:new:ready"}, "", ""},
       }) {
    INFO(row.what);
    CHECK(written(plan_for(stateful_set(row.replicas), row.pods)) == row.ordered);
    CHECK(written(plan_for(stateful_set(row.replicas, true), row.pods)) == row.parallel);
  }
}

TEST_CASE("a StatefulSet replaces old pods in descending ordinal order") {
  struct Row {
    const char* what;
    int partition;
    int max_unavailable;  // 0: not set
    std::vector<std::string> pods;
    const char* plan;
  };
  for (const Row& row : {
           Row{"the last one", 0, 0, {"web-0:old:ready", "web-1:old:ready", "web-2:old:ready"}, "-web-2"},
           Row{"the next one", 0, 0, {"web-0:old:ready", "web-1:old:ready", "web-2:new:ready"}, "-web-1"},
           Row{"waits until it is available",
               0,
               0,
               {"web-0:old:ready", "web-1:old:ready", "web-2:new:young"},
               ""},
           Row{"up to the partition", 2, 0, {"web-0:old:ready", "web-1:old:ready", "web-2:new:ready"}, ""},
           Row{"made again below the partition", 2, 0, {"web-1:old:ready", "web-2:new:ready"}, "+0:old"},
           Row{"made again after the partition", 2, 0, {"web-0:old:ready", "web-1:old:ready"}, "+2:new"},
           Row{"two at a time",
               0,
               2,
               {"web-0:old:ready", "web-1:old:ready", "web-2:old:ready"},
               "-web-2 -web-1"},
       }) {
    INFO(row.what);
    StatefulSet set = stateful_set(3);
    auto& rolling = *set.spec.updateStrategy.rollingUpdate;
    rolling.partition = row.partition;
    if (row.max_unavailable > 0) rolling.maxUnavailable = api::IntOrString::of(row.max_unavailable);
    CHECK(written(plan_for(set, row.pods)) == row.plan);
    set.spec.updateStrategy.type = "OnDelete";
    set.spec.updateStrategy.rollingUpdate.reset();
    CHECK(plan_for(set, row.pods).remove.empty());
  }
}

TEST_CASE("a Parallel StatefulSet never has more unavailable pods than maxUnavailable allows") {
  StatefulSet set = stateful_set(5, true);
  set.spec.updateStrategy.rollingUpdate->maxUnavailable = api::IntOrString::of("40%");
  CHECK(written(plan_for(set, {"web-0:old:ready", "web-1:old:ready", "web-2:old:ready", "web-3:old:ready",
                               "web-4:new:unready"})) == "-web-3");
  CHECK(written(plan_for(set, {"web-0:old:ready", "web-1:old:ready", "web-2:old:ready", "web-3:new:unready",
                               "web-4:new:unready"})) == "");
  // Old pods that do not work are replaced in any case, so that a rollout can repair them.
  CHECK(written(plan_for(set, {"web-0:old:unready", "web-1:old:unready", "web-2:old:unready",
                               "web-3:old:unready", "web-4:old:unready"})) == "-web-4 -web-3");
}

TEST_CASE("without rollingUpdate, missing pods get the revision that the rollout has reached") {
  StatefulSet set = stateful_set(3);
  set.spec.updateStrategy.rollingUpdate.reset();
  CHECK(written(plan_for(set, {"web-1:old:ready", "web-2:old:ready"})) == "+0:old");
  CHECK(written(plan_for(set, {"web-0:old:ready", "web-1:old:ready"})) == "+2:new");
}

TEST_CASE("a StatefulSet counts its pods by revisions") {
  StatefulSet set = stateful_set(3);
  auto status = plan_for(set, {"web-0:old:ready", "web-1:old:leaving", "web-2:new:young"}).status;
  CHECK(status.replicas == 3);
  CHECK(status.readyReplicas == 2);
  CHECK(status.availableReplicas == 1);
  CHECK(status.currentReplicas == 1);
  CHECK(status.updatedReplicas == 1);
  CHECK(status.currentRevision == "old");
  CHECK(status.updateRevision == "new");
  status = plan_for(set, {"web-0:new:ready", "web-1:new:ready", "web-2:new:ready"}).status;
  CHECK(status.currentRevision == "new");
  CHECK(status.currentReplicas == 3);
}

TEST_CASE("the ordinals of a StatefulSet can start above zero") {
  StatefulSet set = stateful_set(2);
  set.spec.ordinals.emplace().start = 5;
  CHECK(written(plan_for(set, {})) == "+5:new");
  CHECK(written(plan_for(set, {"web-5:new:ready", "web-0:new:ready"})) == "+6:new");
  CHECK(written(plan_for(set, {"web-5:new:ready", "web-6:new:ready", "web-0:new:ready"})) == "-web-0");
}

TEST_CASE("one plan creates at most 500 pods, however many replicas a StatefulSet has") {
  StatefulSet set = stateful_set(2'000'000'000, true);
  CHECK(plan_for(set, {}).create.size() == 500);
}

TEST_CASE("failed pods of a StatefulSet are replaced more and more slowly") {
  auto failed = std::make_shared<PodView>(*pod("web-0:new:failed"));
  failed->metadata.created_ms = kNow - 1000;
  const FailedPlaces rounds = {{"web-0", remember_failures({}, {failed})}};
  const StatefulSet set = stateful_set(1);
  auto plan = plan_statefulset(set, {failed}, kRevisions, rounds, kNow);
  CHECK(plan.remove.empty());
  CHECK(plan.recheck_ms == kFirstFailureWaitMs - 1000);
  CHECK(plan_statefulset(set, {failed}, kRevisions, rounds, kNow + 1000).remove.size() == 1);
  plan = plan_statefulset(set, {}, kRevisions, rounds, kNow);  // the pod was evicted and is gone
  CHECK(plan.create.empty());
  CHECK(plan.recheck_ms == kFirstFailureWaitMs - 1000);
}

TEST_CASE("the pods of a StatefulSet have numbers in their names") {
  struct Row {
    const char* name;
    std::int64_t ordinal;
  };
  for (const Row& row :
       {Row{"web-0", 0}, Row{"web-12", 12}, Row{"web-2147483647", 2'147'483'647}, Row{"web-", -1},
        Row{"web", -1}, Row{"web-01", -1}, Row{"web-1a", -1}, Row{"web-a-1", -1}, Row{"wob-1", -1},
        Row{"web-99999999999999999999", -1}, Row{"web--1", -1}, Row{"", -1}}) {
    INFO(row.name);
    CHECK(ordinal_of("web", row.name) == row.ordinal);
  }
}

TEST_CASE("a pod of a StatefulSet has its name, its labels and its claims") {
  StatefulSet set = stateful_set(1);
  set.spec.serviceName = "svc";
  set.spec.volumeClaimTemplates.emplace_back().metadata.name = "data";
  const auto pod_template = json::parse(
      R"({"metadata":{"labels":{"a":"b"}},"spec":{"hostname":"h","volumes":[{"name":"data","emptyDir":{}},{"name":"tmp","emptyDir":{}}]}})");
  REQUIRE(pod_template.ok());
  const json::Value made = stateful_template(set, *pod_template, 3, "web-abc");
  const auto wanted = json::parse(R"({"metadata":{"name":"web-3","labels":{"a":"b",
      "statefulset.kubernetes.io/pod-name":"web-3","apps.kubernetes.io/pod-index":"3",
      "controller-revision-hash":"web-abc"}},"spec":{"hostname":"web-3","subdomain":"svc","volumes":[
      {"name":"data","persistentVolumeClaim":{"claimName":"data-web-3"}},{"name":"tmp","emptyDir":{}}]}})");
  REQUIRE(wanted.ok());
  CHECK(made == *wanted);
}

}  // namespace
}  // namespace coxswain::controllers
