#include "libs/api/rules/quota_usage.h"

#include <catch2/catch.hpp>

#include "libs/common/base/clock.h"

using namespace coxswain;
using api::QuotaKind;

namespace {

json::Value parsed(const std::string& text) {
  auto value = json::parse(text);
  if (!value.ok()) FAIL(text << ": " << value.error().message);
  return *value;
}

std::int64_t time_of(const char* text) {
  std::int64_t ms = 0;
  REQUIRE(parse_rfc3339(text, &ms));
  return ms;
}

const QuotaKind kPods("", "pods");

}  // namespace

TEST_CASE("the quota usage of objects") {
  struct Row {
    QuotaKind kind;
    const char* object;
    const char* usage;
  };
  const Row rows[] = {
      {{"apps", "deployments"}, "{}", R"({"count/deployments.apps":"1"})"},
      {{"", "secrets"}, "{}", R"({"count/secrets":"1","secrets":"1"})"},
      {{"", "events"}, "{}", "{}"},
      {{"events.k8s.io", "events"}, "{}", "{}"},
      {kPods, R"({"spec":{"containers":[{}]}})", R"({"count/pods":"1","pods":"1"})"},
      {kPods,
       R"({"spec":{"containers":[{"resources":{"requests":{"cpu":"1","hugepages-2Mi":"4Mi","a.b/gpu":2},
            "limits":{"memory":"1Gi","a.b/gpu":2}}}]}})",
       R"({"count/pods":"1","cpu":"1","hugepages-2Mi":"4Mi","limits.memory":"1Gi","pods":"1",
           "requests.a.b/gpu":"2","requests.cpu":"1","requests.hugepages-2Mi":"4Mi"})"},
      {kPods,
       R"({"spec":{"containers":[{"resources":{"requests":{"cpu":"1"}}}]},"status":{"phase":"Failed"}})",
       R"({"count/pods":"1"})"},
      {kPods, R"({"metadata":{"deletionTimestamp":"2026-01-01T00:00:30Z","deletionGracePeriodSeconds":30}})",
       R"({"count/pods":"1","pods":"1"})"},
      {kPods, R"({"metadata":{"deletionTimestamp":"2026-01-01T00:00:10Z","deletionGracePeriodSeconds":10}})",
       R"({"count/pods":"1"})"},
      {{"", "services"},
       R"({"spec":{"type":"ClusterIP","ports":[{},{}]}})",
       R"({"count/services":"1","services":"1","services.loadbalancers":"0","services.nodeports":"0"})"},
      {{"", "services"},
       R"({"spec":{"type":"NodePort","ports":[{},{}]}})",
       R"({"count/services":"1","services":"1","services.loadbalancers":"0","services.nodeports":"2"})"},
      {{"", "services"},
       R"({"spec":{"type":"LoadBalancer","ports":[{},{}]}})",
       R"({"count/services":"1","services":"1","services.loadbalancers":"1","services.nodeports":"2"})"},
      {{"", "services"},
       R"({"spec":{"type":"LoadBalancer","allocateLoadBalancerNodePorts":false,"ports":[{},{"nodePort":30000}]}})",
       R"({"count/services":"1","services":"1","services.loadbalancers":"1","services.nodeports":"1"})"},
      {{"", "persistentvolumeclaims"},
       R"({"spec":{"storageClassName":"gold","resources":{"requests":{"storage":"1500m"}}}})",
       R"({"count/persistentvolumeclaims":"1","gold.storageclass.storage.k8s.io/persistentvolumeclaims":"1",
           "gold.storageclass.storage.k8s.io/requests.storage":"2","persistentvolumeclaims":"1",
           "requests.storage":"2"})"},
      {{"", "persistentvolumeclaims"},
       R"({"spec":{"resources":{"requests":{"storage":"1Gi"}}},"status":{"allocatedResources":{"storage":"3Gi"}}})",
       R"({"count/persistentvolumeclaims":"1","persistentvolumeclaims":"1","requests.storage":"3Gi"})"},
      {{"resource.k8s.io", "resourceclaims"},
       R"({"spec":{"devices":{"requests":[{"exactly":{"deviceClassName":"a","allocationMode":"ExactCount","count":2}},
            {"exactly":{"deviceClassName":"a","allocationMode":"All"}},
            {"firstAvailable":[{"deviceClassName":"b","count":1},{"deviceClassName":"b","count":3}]}]}}})",
       R"({"a.deviceclass.resource.k8s.io/devices":"34","b.deviceclass.resource.k8s.io/devices":"3",
           "count/resourceclaims.resource.k8s.io":"1"})"},
  };
  const std::int64_t now_ms = time_of("2026-01-01T00:00:30Z");
  for (const Row& row : rows) {
    INFO(row.object);
    const api::Amounts usage = row.kind.usage(parsed(row.object), now_ms);
    CHECK(json::write(api::to_json(usage)) == json::write(parsed(row.usage)));
    for (const auto& [name, amount] : usage) {
      INFO(name);
      CHECK(row.kind.uses(name));
    }
  }
}

TEST_CASE("each resource name in a quota applies to the right kinds") {
  struct Row {
    const char* name;
    std::vector<std::string> kinds;
  };
  for (const Row& row :
       {Row{"requests.nvidia.com/gpu", {"pods"}}, Row{"limits.nvidia.com/gpu", {}},
        Row{"requests.storage", {"persistentvolumeclaims"}}, Row{"requests.kubernetes.io/x", {}},
        Row{"count/pods", {"pods"}}, Row{"count/pods.apps", {}}, Row{"services", {"services"}},
        Row{"configmaps", {"configmaps"}}, Row{"odd", {}}}) {
    INFO(row.name);
    std::vector<std::string> kinds;
    for (const char* kind : {"pods", "services", "persistentvolumeclaims", "configmaps", "events"})
      if (QuotaKind("", kind).uses(row.name)) kinds.push_back(kind);
    CHECK(kinds == row.kinds);
  }
}

TEST_CASE("the scopes of a quota choose objects") {
  struct Row {
    const char* scopes;  // the scope fields of the quota's spec
    QuotaKind kind;
    const char* object;
    bool chosen;
  };
  const auto terms = [](const char* text) {
    return R"({"scopeSelector":{"matchExpressions":[)" + std::string(text) + "]}}";
  };
  const std::string high =
      terms(R"({"scopeName":"PriorityClass","operator":"In","values":["high","higher"]})");
  const std::string not_high = terms(R"({"scopeName":"PriorityClass","operator":"NotIn","values":["high"]})");
  const std::string any = terms(R"({"scopeName":"PriorityClass","operator":"Exists"})");
  const std::string silver =
      terms(R"({"scopeName":"VolumeAttributesClass","operator":"In","values":["silver"]})");
  const char* far = R"({"scopes":["CrossNamespacePodAffinity"]})";
  const QuotaKind claims("", "persistentvolumeclaims");
  const char* sized = R"({"spec":{"containers":[{"resources":{"requests":{"cpu":"1"}}}]}})";
  const Row rows[] = {
      {"{}", kPods, R"({"spec":{}})", true},
      {R"({"scopes":["Terminating"]})", kPods, R"({"spec":{"activeDeadlineSeconds":0}})", true},
      {R"({"scopes":["Terminating"]})", kPods, R"({"spec":{}})", false},
      {R"({"scopes":["NotTerminating"]})", kPods, R"({"spec":{}})", true},
      {R"({"scopes":["NotTerminating"]})", {"", "services"}, R"({"spec":{}})", false},
      {R"({"scopes":["BestEffort"]})", kPods, R"({"spec":{"containers":[{}]}})", true},
      {R"({"scopes":["BestEffort"]})", kPods, sized, false},
      {R"({"scopes":["NotBestEffort","NotTerminating"]})", kPods, sized, true},
      {R"({"scopes":["NotBestEffort","Terminating"]})", kPods, sized, false},
      {high.c_str(), kPods, R"({"spec":{"priorityClassName":"high"}})", true},
      {high.c_str(), kPods, R"({"spec":{"priorityClassName":"low"}})", false},
      {high.c_str(), kPods, R"({"spec":{}})", false},
      {not_high.c_str(), kPods, R"({"spec":{}})", true},
      {not_high.c_str(), kPods, R"({"spec":{"priorityClassName":"high"}})", false},
      {any.c_str(), kPods, R"({"spec":{"priorityClassName":"low"}})", true},
      {any.c_str(), kPods, R"({"spec":{}})", false},
      {far, kPods,
       R"({"spec":{"affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
            {"namespaces":["a"]}]}}}})",
       true},
      {far, kPods, R"({"spec":{"affinity":{"podAffinity":{"preferredDuringSchedulingIgnoredDuringExecution":[
            {"podAffinityTerm":{"namespaceSelector":{}}}]}}}})",
       true},
      {far, kPods, R"({"spec":{"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
            {"topologyKey":"a"}]}}}})",
       false},
      {silver.c_str(), claims, R"({"spec":{"volumeAttributesClassName":"silver"}})", true},
      {silver.c_str(), claims, R"({"spec":{"volumeAttributesClassName":"gold"},
            "status":{"currentVolumeAttributesClassName":"silver"}})",
       true},
      {silver.c_str(), claims, R"({"spec":{}})", false},
  };
  for (const Row& row : rows) {
    INFO(row.scopes << " " << row.object);
    const json::Value quota = json::Value::object({{"spec", parsed(row.scopes)}});
    CHECK(row.kind.in_scopes(quota, parsed(row.object)) == row.chosen);
  }
}

TEST_CASE("a quota for cpu refuses pods that do not say how much they need") {
  const json::Value pod = parsed(
      R"({"spec":{"containers":[{"name":"b"},{"name":"a"},{"name":"c","resources":{"requests":{"cpu":"1"}}}]}})");
  const auto names = [](const char* text) {
    const json::Value amounts = parsed(text);
    return api::amounts_of(&amounts);
  };
  CHECK(kPods.missing(names(R"({"cpu":1,"pods":1})"), pod) == "must specify cpu for: a,b");
  CHECK(kPods.missing(names(R"({"cpu":1,"limits.memory":1})"), pod) ==
        "must specify cpu for: a,b; limits.memory for: a,b,c");
  CHECK(kPods.missing(names(R"({"pods":1,"ephemeral-storage":1})"), pod).empty());
}
