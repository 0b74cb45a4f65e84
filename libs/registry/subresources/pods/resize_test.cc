// Tests which fields a resize may change, and how it is charged to quotas.
#include <catch2/catch.hpp>

#include <string>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kDefault = "/api/v1/namespaces/default";
const std::string kPod = kDefault + "/pods/p", kResize = kPod + "/resize";
const std::string kStrategic = "application/strategic-merge-patch+json";

void make_pod(Cluster& cluster, const std::string& more = "") {
  cluster.json("POST", kDefault + "/pods", 201, R"({"metadata":{"name":"p"},"spec":{)" + more + R"(
    "initContainers":[{"name":"first","image":"i:1","resources":{"requests":{"cpu":"10m"}}}],
    "containers":[{"name":"c","image":"i:1","resources":{"requests":{"cpu":"100m"},"limits":{"memory":"1Gi"}}}]}})");
}

std::string resources(const std::string& text) {
  return R"({"spec":{"containers":[{"name":"c","resources":)" + text + "}]}}";
}

json::Value ask_for_cpu(Cluster& cluster, const std::string& cpu, int code) {
  return cluster.json("PATCH", kResize, code, resources(R"({"requests":{"cpu":")" + cpu + "\"}}"),
                      kStrategic);
}

}  // namespace

TEST_CASE("resize changes the resources of a pod, and nothing else") {
  Cluster cluster;
  make_pod(cluster);
  cluster.json("PATCH", kPod, 422, resources(R"({"requests":{"cpu":"200m"}})"), kStrategic);
  const json::Value pod = cluster.json("PATCH", kResize, 200, R"({"metadata":{"labels":{"a":"b"}},
    "spec":{"activeDeadlineSeconds":1,"containers":[{"name":"c","image":"other","resources":{"limits":{"cpu":"1"}},
            "resizePolicy":[{"resourceName":"memory","restartPolicy":"RestartContainer"}]}]}})",
                                       kStrategic);
  const json::Value& container = pod.find_path({"spec", "containers"})->as_array().front();
  CHECK(container.get_string_path({"resources", "limits", "cpu"}) == "1");
  CHECK(container.find("resizePolicy") != nullptr);
  CHECK(container.get_string("image") == "i:1");
  CHECK(pod.find_path({"metadata", "labels"}) == nullptr);
  CHECK(pod.find_path({"spec", "activeDeadlineSeconds"}) == nullptr);
  CHECK(pod.find("metadata")->get_int("generation") == 2);
  CHECK(cluster.json("GET", kResize, 200) == pod);
  CHECK(cluster.json("PUT", kResize, 200, json::write(pod)) == pod);
}

TEST_CASE("resize refuses changes that are impossible in a running pod") {
  Cluster cluster;
  make_pod(cluster);
  struct Row {
    std::string patch, message;
  };
  const Row rows[] = {
      {resources(R"({"limits":{"memory":null}})"),
       "spec.containers[0].resources.limits: Forbidden: resource limits cannot be removed"},
      {resources(R"({"requests":{"cpu":null}})"), "resource requests cannot be removed"},
      {resources(R"({"requests":{"ephemeral-storage":"1Gi"}})"),
       "spec: Forbidden: only cpu and memory resources are mutable"},
      {resources(R"({"requests":{"memory":"2Gi"}})"), "must be less than or equal to memory limit"},
      {R"({"spec":{"containers":[{"name":"d","image":"i"}]}})",
       "containers may not be added or removed on resize"},
      {R"({"spec":{"containers":[{"$patch":"replace"},{"name":"d","image":"i"}]}})",
       "spec.containers[0].name: Forbidden: containers may not be renamed or reordered on resize"},
      {R"({"spec":{"initContainers":[{"name":"first","resizePolicy":[{"resourceName":"cpu","restartPolicy":"RestartContainer"}]}]}})",
       "must not be set to 'RestartContainer' for non-sidecar initContainers"},
      {R"({"spec":{"initContainers":[{"name":"first","resources":{"limits":{"cpu":"10m","memory":"1Gi"}}}],
                   "containers":[{"name":"c","resources":{"limits":{"cpu":"100m"}}}]}})",
       "Pod QOS Class may not change as a result of resizing"},
      {R"({"spec":null})", "containers may not be added or removed on resize"},
  };
  for (const Row& row : rows) {
    INFO(row.patch);
    CHECK_THAT(cluster.json("PATCH", kResize, 422, row.patch, kStrategic).get_string("message"),
               Catch::Contains(row.message));
  }
}

TEST_CASE("resize stays within the node and the LimitRanges") {
  Cluster cluster;
  make_pod(cluster, R"("nodeName":"n",)");
  CHECK_THAT(ask_for_cpu(cluster, "1", 403).get_string("message"), Catch::Contains("node \"n\" not found"));
  cluster.json("POST", "/api/v1/nodes", 201, R"({"metadata":{"name":"n"}})");
  cluster.json("PATCH", "/api/v1/nodes/n/status", 200,
               R"({"status":{"allocatable":{"cpu":"2","memory":"4Gi"}}})", kStrategic);
  CHECK_THAT(ask_for_cpu(cluster, "3", 403).get_string("message"),
             Catch::Contains(
                 "node didn't have enough allocatable resources: cpu, requested: 3000, allocatable: 2000"));
  ask_for_cpu(cluster, "2", 200);
  cluster.json("POST", kDefault + "/limitranges", 201,
               R"({"metadata":{"name":"l"},"spec":{"limits":[{"type":"Container","min":{"cpu":"10m"}}]}})");
  CHECK_THAT(ask_for_cpu(cluster, "5m", 403).get_string("message"),
             Catch::Contains("minimum cpu usage per Container is 10m"));
}

TEST_CASE("resize is charged to quotas, and releases quota once the container has shrunk") {
  Cluster cluster;
  const std::string quota = kDefault + "/resourcequotas/q";
  cluster.json("POST", kDefault + "/resourcequotas", 201,
               R"({"metadata":{"name":"q"},"spec":{"hard":{"cpu":"1"}}})");
  cluster.json("PATCH", quota + "/status", 200, R"({"status":{"hard":{"cpu":"1"},"used":{"cpu":"0"}}})",
               kStrategic);
  const auto used = [&] {
    return cluster.json("GET", quota, 200).get_string_path({"status", "used", "cpu"});
  };
  const auto report = [&](const std::string& cpu) {
    cluster.json("PATCH", kPod + "/status", 200,
                 R"({"status":{"containerStatuses":[{"name":"c","resources":{"requests":{"cpu":")" + cpu +
                     R"("}}}]}})",
                 kStrategic);
  };
  make_pod(cluster);
  CHECK_THAT(ask_for_cpu(cluster, "2", 403).get_string("message"), Catch::Contains("exceeded quota: q"));
  ask_for_cpu(cluster, "800m", 200);
  CHECK(used() == "800m");
  report("800m");
  ask_for_cpu(cluster, "300m", 200);
  CHECK(used() == "800m");
  report("300m");
  CHECK(used() == "300m");
}
