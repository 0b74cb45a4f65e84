#include "services/controller-manager/controllers/autoscaler_plan.h"

#include <catch2/catch.hpp>

#include "libs/client/codec.h"
#include "libs/common/base/strings.h"
#include "services/controller-manager/controllers/autoscaler_readings.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kScalerNowMs = 1'700'000'000'000;

// Parses JSON that is written with single quotes.
json::Value scaler_json(std::string text) {
  std::replace(text.begin(), text.end(), '\'', '"');
  return json::parse(text).value();
}

scaling::HorizontalPodAutoscaler scaler_with(const std::string& metrics, const std::string& more = "") {
  return client::decode<scaling::HorizontalPodAutoscaler>(
      scaler_json("{'spec':{'minReplicas':1,'maxReplicas':100,'metrics':[" + metrics + "]" + more + "}}"));
}

const std::string kHalfCpu =
    "{'type':'Resource','resource':{'name':'cpu','target':{'averageUtilization':50}}}";
const std::string kQueue =
    "{'type':'External','external':{'metric':{'name':'q'},'target':{'averageValue':'1'}}}";

// Each word is a pod that requests 1000 millis. The number is its usage, and "-" means unknown. An optional
// first letter gives its state: Pending, Failed, Deleting, Starting (not ready yet), Just ready, Overloaded
// (no longer ready).
ScalerObservation observe(const std::string& pods, double total = 0) {
  ScalerObservation seen{.now_unix_ms = kScalerNowMs};
  MetricReading reading{{}, total};
  for (const std::string& word : split(pods, ' ')) {
    const char state = word[0];
    ScaledPod& pod = seen.target.pods.emplace_back();
    pod.name = std::to_string(seen.target.pods.size());
    pod.phase = state == 'P' ? "Pending" : state == 'F' ? "Failed" : "Running";
    pod.deleting = state == 'D';
    pod.ready = state == 'S' || state == 'O' ? "False" : "True";
    pod.started_ms = kScalerNowMs - (state == 'S' || state == 'J' ? 20'000 : 3'600'000);
    pod.ready_changed_ms = state == 'J' || state == 'O' ? kScalerNowMs - 5'000 : pod.started_ms;
    pod.containers = {{"app", {{"cpu", 250}, {"memory", 250}}}, {"side", {{"cpu", 750}, {"memory", 750}}}};
    if (const auto used = parse_int64(word.substr(state >= 'A' ? 1 : 0)))
      reading.pods[pod.name] = {static_cast<double>(*used), kScalerNowMs - 10'000};
    seen.target.replicas += state != 'F' && state != 'D';
  }
  seen.target.present_replicas = seen.target.replicas;
  seen.readings = {reading};
  return seen;
}

std::string reasons_of(const ScalingPlan& plan) {
  std::string out = std::to_string(plan.replicas);
  for (const auto& condition : plan.status.conditions) out += " " + condition.reason;
  return out;
}

TEST_CASE("a reading may include the start of a pod that became ready within a second") {
  const auto [began_ms, replicas] = GENERATE(table<int, int>({{0, 2}, {1'000, 2}, {2'000, 4}}));
  ScalerObservation seen = observe("500 1500");
  ScaledPod& pod = seen.target.pods[1];
  pod.started_ms = pod.ready_changed_ms = kScalerNowMs - 5'000;
  seen.readings[0]->pods[pod.name].window_began_ms = pod.started_ms + began_ms;
  CHECK(propose_replicas(scaler_with(kHalfCpu).spec.metrics[0], *seen.readings[0], seen.target, {},
                         kScalerNowMs)
            ->replicas == replicas);
}

TEST_CASE("a metric proposes replicas, and treats pods without a reliable reading conservatively") {
  const auto resource = [](const std::string& name, const std::string& target) {
    return "{'type':'Resource','resource':{'name':'" + name + "','target':{" + target + "}}}";
  };
  const auto container = [](const std::string& name) {
    return "{'type':'ContainerResource','containerResource':{'name':'cpu','container':'" + name +
           "','target':{'averageUtilization':50}}}";
  };
  const std::string per_pod = "{'type':'Pods','pods':{'target':{'averageValue':'500m'}}}";
  const std::string object = "{'type':'Object','object':{'target':{'type':'Value','value':'10'}}}";
  struct Row {
    std::string metric, pods, wanted;
    double total = 0;
  };
  for (const Row& row : std::vector<Row>{
           {kHalfCpu, "1000 1000", "4"},
           {kHalfCpu, "100 200 300 400", "2"},
           {kHalfCpu, "540 540", "2"},
           {kHalfCpu, "560 560", "3"},
           {kHalfCpu, "1000 F9000 D9000", "2"},
           {kHalfCpu, "2000 P- S9000", "4"},
           {kHalfCpu, "900 S9000 J9000", "3"},
           {kHalfCpu, "1000 O1000", "4"},
           {kHalfCpu, "100 100 S9000 P-", "1"},
           {kHalfCpu, "0 0 0 -", "2"},
           {kHalfCpu, "400 -", "2"},
           {kHalfCpu, "700 - -", "3"},
           {kHalfCpu, "3000 - -", "6"},
           {kHalfCpu, "S900 -", "did not receive metrics for targeted pods (pods might be unready)"},
           {resource("memory", "'averageUtilization':50"), "1000 S1000", "4"},
           {resource("cpu", "'averageValue':'100m'"), "300 400", "7"},
           {resource("gpu", "'averageUtilization':50"), "1",
            "missing request for gpu in container app of Pod 1"},
           {container("app"), "250 250", "4"},
           {container("none"), "250", "container none not found in Pod 1"},
           {per_pod, "0 0 0 -", "1"},
           {per_pod, "9000000000000000000 9000000000000000000", "2147483647"},
           {per_pod, "-500 -500", "0"},
           {object, "- - S-", "6", 30'000},
           {object, "- - S-", "3", 10'500},
           {kQueue, "- -", "7", 6'100},
           {kQueue, "- -", "2", 2'100},
       }) {
    INFO(row.metric << " " << row.pods);
    const ScalerObservation seen = observe(row.pods, row.total);
    const auto proposal = propose_replicas(scaler_with(row.metric).spec.metrics[0], *seen.readings[0],
                                           seen.target, {}, kScalerNowMs);
    CHECK((proposal.ok() ? std::to_string(proposal->replicas) : proposal.error()) == row.wanted);
  }
}

TEST_CASE("windows and policies slow an autoscaler down") {
  const auto behavior = [](const std::string& up, const std::string& down) {
    return ",'behavior':{'scaleUp':{" + up + "},'scaleDown':{" + down + "}}";
  };
  const std::string free =
      "'stabilizationWindowSeconds':0,'policies':[{'type':'Pods','value':99,'periodSeconds':1}]";
  const std::string slow =
      "'stabilizationWindowSeconds':0,'policies':[{'type':'Pods','value':2,'periodSeconds':60},"
      "{'type':'Percent','value':50,'periodSeconds':60}]";
  struct Step {
    std::int64_t second;
    int recommended, wanted;
    const char* reason;
  };
  struct Row {
    std::string spec;
    std::vector<Step> steps;  // the first step starts with 10 replicas
  };
  for (const Row& row : std::vector<Row>{
           {"",
            {{0, 500, 20, "ScaleUpLimit"},
             {15, 500, 40, "ScaleUpLimit"},
             {30, 500, 80, "ScaleUpLimit"},
             {45, 500, 100, "TooManyReplicas"}}},
           {"",
            {{0, 5, 10, "ScaleDownStabilized"},
             {299, 3, 10, "ScaleDownStabilized"},
             {301, 0, 3, "DesiredWithinRange"},
             {602, 0, 1, "TooFewReplicas"}}},
           {behavior(slow, free),
            {{0, 90, 15, "ScaleUpLimit"}, {30, 90, 15, "ScaleUpLimit"}, {61, 90, 23, "ScaleUpLimit"}}},
           {behavior(slow + ",'selectPolicy':'Min'", free), {{0, 90, 12, "ScaleUpLimit"}}},
           {behavior(free, slow),
            {{0, 1, 5, "ScaleDownLimit"}, {30, 1, 5, "ScaleDownLimit"}, {61, 1, 2, "ScaleDownLimit"}}},
           {behavior(free, slow + ",'selectPolicy':'Min'"), {{0, 1, 8, "ScaleDownLimit"}}},
           {behavior(free, free + ",'selectPolicy':'Disabled'"), {{0, 1, 10, "ScaleDownLimit"}}},
           {behavior(free + ",'stabilizationWindowSeconds':60", free),
            {{0, 30, 10, "ScaleUpStabilized"},
             {30, 20, 10, "ScaleUpStabilized"},
             {61, 40, 20, "DesiredWithinRange"}}},
           {behavior(free + ",'tolerance':'0.5'", free + ",'tolerance':'0'"),
            {{0, 14, 10, "ReadyForNewScale"}, {15, 9, 9, "SucceededRescale"}}},
       }) {
    const auto scaler = scaler_with(kQueue, row.spec);
    ScalingPlan plan{.replicas = 10};
    for (const Step& step : row.steps) {
      INFO(row.spec << " at " << step.second);
      ScalerObservation seen = observe("-", step.recommended * 1000.0);
      seen.target.replicas = seen.target.present_replicas = plan.replicas;
      seen.now_ms = step.second * 1000;
      plan = plan_scaling(scaler, seen, plan.history);
      if (plan.replicas != seen.target.replicas) note_rescale(scaler, seen, "", plan);
      CHECK(plan.replicas == step.wanted);
      CHECK_THAT(reasons_of(plan), Catch::Contains(step.reason));
    }
  }
}

TEST_CASE("with a metric that fails, an autoscaler adds replicas but removes none") {
  const auto scaler = scaler_with(kQueue + "," + kHalfCpu);
  ScalerObservation seen = observe("- -", 4'000);
  seen.readings.push_back(std::string("no answer"));
  CHECK(reasons_of(plan_scaling(scaler, seen, {})) ==
        "4 ReadyForNewScale ValidMetricFound DesiredWithinRange");
  seen.readings[0]->total = 1'000;
  const ScalingPlan plan = plan_scaling(scaler, seen, {});
  CHECK(reasons_of(plan) == "2 SucceededGetScale FailedGetResourceMetric");
  CHECK(plan.events.back().message == "invalid metrics (1 invalid out of 2), first error is: no answer");
  CHECK(plan.status.currentMetrics.at(0).external->current.averageValue == "500m");
}

TEST_CASE("an autoscaler enforces its limits without metrics, and is disabled at zero replicas") {
  auto scaler = scaler_with(kHalfCpu, ",'minReplicas':3");
  ScalerObservation seen{.now_unix_ms = kScalerNowMs};
  for (const auto& [replicas, wanted] : std::map<int, std::string>{{0, "0 SucceededGetScale ScalingDisabled"},
                                                                   {1, "3 SucceededGetScale"},
                                                                   {500, "100 SucceededGetScale"}}) {
    seen.target.replicas = replicas;
    CHECK(reasons_of(plan_scaling(scaler, seen, {})) == wanted);
  }
  ScalingPlan plan = plan_scaling(scaler, seen, {});
  scaler.status = plan.status;
  seen.now_unix_ms += 15'000;
  CHECK(to_json(plan_scaling(scaler, seen, {}).status) == to_json(scaler.status));  // nothing is written
  note_rescale(scaler, seen, "forbidden", plan);
  CHECK(reasons_of(plan) == "100 FailedUpdateScale");
  CHECK(plan.history.changes.empty());
}

TEST_CASE("names in an autoscaler cannot form an API path outside its namespace") {
  client::ServedKinds served;
  served.kinds = {
      {"apps", "v1", "Deployment", "deployments"},
      {"", "v1", "Namespace", "namespaces"},
      {.group = "a.b", .version = "v1", .kind = "Fleet", .plural = "fleets", .namespaced = false}};
  const auto scale = [&](const std::string& reference) {
    return scale_path(served, "ns",
                      client::decode<scaling::CrossVersionObjectReference>(scaler_json(reference)))
        .value_or("refused");
  };
  CHECK(scale("{'apiVersion':'apps/v0','kind':'Deployment','name':'a?b'}") ==
        "/apis/apps/v1/namespaces/ns/deployments/a%3Fb/scale");
  CHECK(scale("{'apiVersion':'apps/v1','kind':'Deployment','name':'..'}") == "refused");
  CHECK(scale("{'apiVersion':'a.b/v1','kind':'Fleet','name':'f'}") == "refused");
  const std::string custom = "/apis/custom.metrics.k8s.io/v1beta2/namespaces/ns/";
  for (const auto& [metric, wanted] : std::map<std::string, std::string>{
           {"{'type':'Pods','pods':{'metric':{'name':'m','selector':{'matchLabels':{'k':'v'}}}}}",
            custom + "pods/*/m?labelSelector=app&metricLabelSelector=k%3Dv"},
           {"{'type':'Object','object':{'metric':{'name':'m'},'describedObject':{'apiVersion':'apps/"
            "v1','kind':'Deployment','name':'d'}}}",
            custom + "deployments.apps/d/m"},
           {"{'type':'Object','object':{'metric':{'name':'m'},'describedObject':{'kind':'Namespace','name':'"
            "other'}}}",
            custom + "metrics/m"},
           {"{'type':'External','external':{'metric':{'name':'../other/m'}}}", "refused"},
       })
    CHECK(metric_path(served, "ns", "app", scaler_with(metric).spec.metrics[0]).value_or("refused") ==
          wanted);
}

TEST_CASE("an autoscaler reads the requests of sidecars, and only complete metrics of a pod") {
  const ScaledPod pod = read_scaled_pod(
      scaler_json("{'spec':{'containers':[{'name':'a','resources':{'requests':{'cpu':'1'}}}],"
                  "'initContainers':[{'name':'once'},{'name':'side','restartPolicy':'Always'}]}}"));
  CHECK(pod.containers == std::map<std::string, ScaledPod::Requests>{{"a", {{"cpu", 1000}}}, {"side", {}}});
  const auto reading = read_metric(
      scaler_with(kHalfCpu).spec.metrics[0],
      scaler_json("{'items':[{'metadata':{'name':'a'},'timestamp':'1970-01-01T00:02:00Z','window':'1m0.5s',"
                  "'containers':[{'usage':{'cpu':'2000000n'}},{'usage':{'cpu':'1'}}]},"
                  "{'metadata':{'name':'b'},'containers':[{'usage':{'cpu':'1'}},{}]}]}"));
  REQUIRE(reading->pods.size() == 1);
  CHECK(reading->pods.at("a").value == 1002);
  CHECK(reading->pods.at("a").window_began_ms == 60'000);
}

}  // namespace
}  // namespace coxswain::controllers
