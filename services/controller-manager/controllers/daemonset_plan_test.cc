#include "services/controller-manager/controllers/daemonset_plan.h"

#include <catch2/catch.hpp>

#include <algorithm>

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kNow = 1'700'000'000'000;
const DaemonRevision kRevision{{"new"}, "2"};

// "n1:old:ready": a pod on n1 that was created from an old template. The states are ready, unready, leaving
// (it is being deleted), failed, waiting (it has no node yet) and young (ready since a second ago).
PodPointer pod(const std::string& text) {
  const auto first = text.find(':');
  const auto second = text.find(':', first + 1);
  const std::string state = text.substr(second + 1);
  auto out = std::make_shared<PodView>();
  out->metadata.name = text;
  out->metadata.labels[std::string(kRevisionLabel)] = text.substr(first + 1, second - first - 1);
  out->metadata.created_ms = kNow - 3'600'000;
  out->metadata.deleting = state == "leaving";
  out->phase = state == "failed" ? "Failed" : "Running";
  out->ready = state == "ready" || state == "young";
  out->ready_since_ms = state == "young" ? kNow - 1000 : kNow - 3'600'000;
  (state == "waiting" ? out->wanted_node : out->node) = text.substr(0, first);
  return out;
}

std::string written(const DaemonSetPlan& plan) {
  std::vector<std::string> parts;
  for (const auto& node : plan.create) parts.push_back("+" + node);
  for (const auto& gone : plan.remove) parts.push_back("-" + gone->metadata.name);
  std::sort(parts.begin(), parts.end());
  std::string out;
  for (const auto& part : parts) out += (out.empty() ? "" : " ") + part;
  return out;
}

DaemonSet daemon_set(int max_unavailable, int max_surge) {
  DaemonSet set;
  set.spec.minReadySeconds = 10;
  set.spec.updateStrategy.type = max_unavailable < 0 ? "OnDelete" : "RollingUpdate";
  if (max_unavailable < 0) return set;
  auto& rolling = set.spec.updateStrategy.rollingUpdate.emplace();
  rolling.maxUnavailable = api::IntOrString::of(max_unavailable);
  rolling.maxSurge = api::IntOrString::of(max_surge);
  return set;
}

TEST_CASE("a DaemonSet has one pod on each node that fits") {
  struct Row {
    const char* what;
    std::vector<std::string> pods;
    const char* plan;
  };
  // n1 and n2 fit. n3 keeps a running pod but gets no new pod. n4 must have no pod.
  const std::vector<DaemonNode> nodes = {
      {"n1", true, true}, {"n2", true, true}, {"n3", false, true}, {"n4", false, false}};
  for (const Row& row : {
           Row{"no pods", {}, "+n1 +n2"},
           Row{"all there", {"n1:new:ready", "n2:new:unready"}, ""},
           Row{"one waits for its node", {"n1:new:waiting", "n2:new:ready"}, ""},
           Row{"one is leaving", {"n1:new:leaving", "n2:new:ready"}, ""},
           Row{"two on a node", {"n1:new:waiting", "n1:new:ready", "n2:new:ready"}, "-n1:new:waiting"},
           Row{"the node keeps it", {"n1:new:ready", "n2:new:ready", "n3:new:ready"}, ""},
           Row{"the node does not keep it",
               {"n1:new:ready", "n2:new:ready", "n4:new:ready"},
               "-n4:new:ready"},
           Row{"the node is gone",
               {"n1:new:ready", "n2:new:ready", "n9:new:ready", "n9:new:waiting"},
               "-n9:new:waiting"},
           Row{"a failed pod", {"n1:new:failed", "n2:new:ready"}, "-n1:new:failed"},
       }) {
    INFO(row.what);
    std::vector<PodPointer> pods;
    for (const auto& text : row.pods) pods.push_back(pod(text));
    CHECK(written(plan_daemonset(daemon_set(1, 0), nodes, pods, kRevision, {}, kNow)) == row.plan);
  }
}

TEST_CASE("a DaemonSet replaces old pods within its limits") {
  struct Row {
    const char* what;
    int max_unavailable;  // < 0: OnDelete
    int max_surge;
    std::vector<std::string> pods;
    const char* plan;
  };
  std::vector<DaemonNode> nodes;
  for (const char* name : {"n1", "n2", "n3"}) nodes.push_back({name, true, true});
  for (const Row& row : {
           Row{"OnDelete", -1, 0, {"n1:old:ready", "n2:old:ready", "n3:old:unready"}, ""},
           Row{"one at a time", 1, 0, {"n1:old:ready", "n2:old:ready", "n3:old:ready"}, "-n1:old:ready"},
           Row{"two at a time",
               2,
               0,
               {"n1:old:ready", "n2:old:ready", "n3:old:ready"},
               "-n1:old:ready -n2:old:ready"},
           Row{"waits for the new one", 1, 0, {"n1:new:unready", "n2:old:ready", "n3:old:ready"}, ""},
           Row{"waits for minReadySeconds", 1, 0, {"n1:new:young", "n2:old:ready", "n3:old:ready"}, ""},
           Row{"waits for the end of the old one",
               1,
               0,
               {"n1:old:leaving", "n2:old:ready", "n3:old:ready"},
               ""},
           Row{"old ones that are not available",
               1,
               0,
               {"n1:old:unready", "n2:old:unready", "n3:old:ready"},
               "-n1:old:unready -n2:old:unready"},
           Row{"surge", 0, 1, {"n1:old:ready", "n2:old:ready", "n3:old:ready"}, "+n1"},
           Row{"surge waits", 0, 1, {"n1:old:ready", "n1:new:young", "n2:old:ready", "n3:old:ready"}, ""},
           Row{"surge removes the old one",
               0,
               1,
               {"n1:old:ready", "n1:new:ready", "n2:old:ready", "n3:old:ready"},
               "-n1:old:ready"},
           Row{"surge where the old one is not available",
               0,
               1,
               {"n1:old:unready", "n2:old:unready", "n3:old:ready"},
               "+n1 +n2 +n3"},
           Row{"surge with an old one that stops being ready",
               0,
               1,
               {"n1:old:unready", "n1:new:unready", "n2:new:ready", "n3:new:ready"},
               "-n1:old:unready"},
       }) {
    INFO(row.what);
    std::vector<PodPointer> pods;
    for (const auto& text : row.pods) pods.push_back(pod(text));
    const DaemonSet set = daemon_set(row.max_unavailable, row.max_surge);
    CHECK(written(plan_daemonset(set, nodes, pods, kRevision, {}, kNow)) == row.plan);
  }
}

TEST_CASE("the status of a DaemonSet counts nodes, not pods") {
  const std::vector<DaemonNode> nodes = {
      {"n1", true, true}, {"n2", true, true}, {"n3", true, true}, {"n4", false, true}};
  const auto plan =
      plan_daemonset(daemon_set(1, 0), nodes, {pod("n1:new:young"), pod("n2:old:ready"), pod("n4:new:ready")},
                     kRevision, {}, kNow);
  CHECK(plan.status.desiredNumberScheduled == 3);
  CHECK(plan.status.currentNumberScheduled == 2);
  CHECK(plan.status.numberMisscheduled == 1);
  CHECK(plan.status.numberReady == 2);
  CHECK(plan.status.numberAvailable == 1);
  CHECK(plan.status.numberUnavailable == 2);
  CHECK(plan.status.updatedNumberScheduled == 1);
  CHECK(plan.recheck_ms == 9000);
}

TEST_CASE("failed pods of a DaemonSet are replaced more and more slowly") {
  const std::vector<DaemonNode> nodes = {{"n1", true, true}};
  auto failed = std::make_shared<PodView>(*pod("n1:new:failed"));
  failed->metadata.created_ms = kNow - 1000;
  FailureMemory memory([](const PodView& p) { return target_node(p); });
  const auto rounds = memory.remember("set", {failed});
  const auto plan = plan_daemonset(daemon_set(1, 0), nodes, {failed}, kRevision, rounds, kNow);
  CHECK(plan.remove.empty());
  CHECK(plan.create.empty());
  CHECK(plan.recheck_ms == kFirstFailureWaitMs - 1000);
  CHECK(plan_daemonset(daemon_set(1, 0), nodes, {failed}, kRevision, rounds, kNow + 1000).finished.size() ==
        1);
  CHECK(plan_daemonset(daemon_set(1, 0), nodes, {}, kRevision, rounds, kNow).create.empty());
  CHECK(plan_daemonset(daemon_set(1, 0), nodes, {}, kRevision, rounds, kNow + 1000).create.size() == 1);
  failed->metadata.deleting = true;  // for example by a rollout
  CHECK(memory.remember("other", {failed}).empty());
  failed->disrupted = failed->drained = true;
  CHECK(memory.remember("other", {failed}).empty());
}

TEST_CASE("only the latest back-off records of failed pods are kept") {
  FailureMemory memory([](const PodView& p) { return p.node; });
  std::vector<PodPointer> pods;
  for (std::size_t i = 0; i <= kMostPlaces; ++i) {
    auto failed = std::make_shared<PodView>();
    failed->phase = "Failed";
    failed->node = std::to_string(i);
    failed->metadata.created_ms = static_cast<std::int64_t>(i);
    pods.push_back(failed);
  }
  const FailedPlaces places = memory.remember("set", pods);
  CHECK(places.size() == kMostPlaces / 2);
  CHECK(places.contains(pods.back()->node));
}

TEST_CASE("which nodes fit a DaemonSet") {
  struct Row {
    const char* what;
    const char* spec;  // the pod template's spec
    const char* node;
    bool fits;
    bool keeps;
  };
  for (
      const Row& row : {
          Row{"any", "{}", R"({"metadata":{"name":"n"}})", true, true},
          Row{"another name", R"({"nodeName":"m"})", R"({"metadata":{"name":"n"}})", false, false},
          Row{"no label", R"({"nodeSelector":{"a":"b"}})", R"({"metadata":{"name":"n"}})", false, false},
          Row{"the label", R"({"nodeSelector":{"a":"b"}})", R"({"metadata":{"name":"n","labels":{"a":"b"}}})",
              true, true},
          Row{"affinity",
              R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[
               {"matchExpressions":[{"key":"a","operator":"Exists"}]}]}}}})",
              R"({"metadata":{"name":"n"}})", false, false},
          Row{"a taint", "{}",
              R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"k","effect":"NoSchedule"}]}})", false,
              true},
          Row{"a taint that evicts", "{}",
              R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"k","effect":"NoExecute"}]}})", false,
              false},
          Row{"a preference", "{}",
              R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"k","effect":"PreferNoSchedule"}]}})",
              true, true},
          Row{"a node with problems", "{}",
              R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"node.kubernetes.io/not-ready","effect":"NoExecute"},
               {"key":"node.kubernetes.io/unschedulable","effect":"NoSchedule"}]}})",
              true, true},
          Row{"a node without network", "{}",
              R"({"metadata":{"name":"n"},"spec":{"taints":[
               {"key":"node.kubernetes.io/network-unavailable","effect":"NoSchedule"}]}})",
              false, true},
          Row{"a node without network, for a pod that uses that of the node", R"({"hostNetwork":true})",
              R"({"metadata":{"name":"n"},"spec":{"taints":[
               {"key":"node.kubernetes.io/network-unavailable","effect":"NoSchedule"}]}})",
              true, true},
      }) {
    INFO(row.what);
    DaemonSet set;
    const auto spec = json::parse(row.spec);
    const auto object = json::parse(row.node);
    REQUIRE(spec.ok());
    REQUIRE(object.ok());
    api::from_json(*spec, set.spec.template_.spec);
    api::core::v1::Node node;
    api::from_json(*object, node);
    const DaemonNode found = DaemonPlacement(set).on(node);
    CHECK(found.fits == row.fits);
    CHECK(found.keeps == row.keeps);
  }
}

TEST_CASE("DaemonSets: an oversized node affinity is not evaluated") {
  const auto place_with = [](int values) {
    std::string spec =
        R"({"affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{)"
        R"("nodeSelectorTerms":[{"matchExpressions":[{"key":"zone","operator":"NotIn","values":["a")";
    for (int i = 1; i < values; ++i) spec += R"(,"b")";
    DaemonSet set;
    api::from_json(*json::parse(spec + "]}]}]}}}}"), set.spec.template_.spec);
    return DaemonPlacement(set).on({});
  };
  CHECK(place_with(9'980).fits);
  CHECK_FALSE(place_with(9'981).fits);
  CHECK(place_with(9'981).keeps);
}

}  // namespace
}  // namespace coxswain::controllers
