#include "libs/controllers/pod_view.h"

#include <catch2/catch.hpp>

#include "libs/client/codec.h"
#include "libs/common/json/json.h"
#include "libs/controllers/ownership.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("pod view keeps the fields that controllers read") {
  const auto value = json::parse(R"({"metadata":{"namespace":"a","name":"p","uid":"u","labels":{"x":"y"},
    "deletionTimestamp":"2026-01-01T00:00:00Z","annotations":{"controller.kubernetes.io/pod-deletion-cost":"-5"},
    "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"r","uid":"o","controller":true}]},
    "spec":{"nodeName":"n","containers":[{"ports":[{"name":"web","containerPort":80},{"containerPort":9}]}],
    "initContainers":[{"ports":[{"name":"init"}]},{"restartPolicy":"Always","ports":[{"name":"sidecar"}]}],
    "volumes":[{"name":"e","emptyDir":{}},{"name":"v","persistentVolumeClaim":{"claimName":"data"}}]},
    "status":{"phase":"Running","podIP":"10.0.0.1","conditions":[
    {"type":"PodScheduled","status":"True","lastTransitionTime":"1970-01-01T00:00:07Z"},{"type":"Ready","status":"True",
    "lastTransitionTime":"2026-01-01T00:00:00Z"}],"containerStatuses":[{"restartCount":2},{"restartCount":7}]}})");
  REQUIRE(value.ok());
  const auto pod = client::decode<PodView>(*value);
  CHECK(pod.metadata.deleting);
  CHECK(pod.deletion_cost == -5);
  CHECK(pod.named_ports.size() == 2);
  CHECK(pod.claims.at(0).name == "data");
  CHECK(pod.ips == std::vector<std::string>{"10.0.0.1"});
  CHECK(pod.bound_ms == 7'000);
  CHECK(pod.ready);
  CHECK(pod.restarts == 7);
  CHECK_FALSE(pod.active());
  CHECK(controller_of(pod.metadata.ownerReferences)->uid == "o");
}

TEST_CASE("pod view finds the target node of a DaemonSet pod") {
  const std::string field =
      R"("affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[
         {"matchFields":[{"key":"metadata.name","operator":"In","values":["n"]}]}]}}})";
  const std::string several =
      R"("affinity":{"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[
         {"matchFields":[{"key":"metadata.name","operator":"In","values":["n","m"]}]}]}}})";
  for (const auto& [spec, wanted] :
       {std::pair{"{" + field + "}", "n"}, std::pair{R"({"nodeName":"n",)" + field + "}", ""},
        std::pair{"{" + several + "}", ""}, std::pair{std::string("{}"), ""}}) {
    INFO(spec);
    const auto value = json::parse(R"({"spec":)" + spec + "}");
    REQUIRE(value.ok());
    CHECK(client::decode<PodView>(*value).wanted_node == wanted);
  }
}

}  // namespace
TEST_CASE("a node cannot keep a pod ready with a second condition") {
  const auto value = json::parse(
      R"({"status":{"conditions":[{"type":"Ready","status":"False"},{"type":"Ready","status":"True"}]}})");
  CHECK_FALSE(client::decode<PodView>(*value).ready);
}

}  // namespace coxswain::controllers
