#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kControllers = "/api/v1/namespaces/default/replicationcontrollers";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kMergePatch = "application/merge-patch+json";

std::string body(const std::string& spec) {
  return R"({"metadata":{"name":"r"},"spec":{"replicas":2,"selector":{"a":"b"},"template":{"metadata":{"labels":{"a":"b"}},"spec":{)" +
         spec + R"("containers":[{"name":"c","image":"i"}]}}}})";
}

TEST_CASE("a ReplicationController adopts, creates and releases pods") {
  TestCluster cluster;
  const json::Value set = cluster.api.json("POST", kControllers, 201, body(""));
  cluster.api.json(
      "POST", kPods, 201,
      R"({"metadata":{"name":"orphan","labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}})");
  cluster.run("replication_controller");
  const auto owners = [&](const std::string& pod) {
    const json::Value found = cluster.api.json("GET", kPods + "/" + pod, 200);
    const json::Value* list = found.find_path({"metadata", "ownerReferences"});
    return list == nullptr ? json::Array() : list->as_array();
  };
  const auto replicas = [&](const char* count) {
    return cluster.api.json("GET", kControllers + "/r", 200).find("status")->get_int(count);
  };
  CHECK(eventually([&] { return replicas("replicas") == 2 && replicas("fullyLabeledReplicas") == 2; }));
  CHECK(cluster.api.json("GET", kPods, 200).find("items")->as_array().size() == 2);
  REQUIRE(owners("orphan").size() == 1);
  const json::Value owner = owners("orphan").front();
  CHECK(owner.get_string("kind") == "ReplicationController");
  CHECK(owner.get_string("apiVersion") == "v1");
  CHECK(owner.get_string("uid") == set.get_string_path({"metadata", "uid"}));
  cluster.api.json("PATCH", kPods + "/orphan", 200, R"({"metadata":{"labels":{"a":"other"}}})", kMergePatch);
  CHECK(eventually([&] { return owners("orphan").empty(); }));
  CHECK(
      eventually([&] { return cluster.api.json("GET", kPods, 200).find("items")->as_array().size() == 3; }));
}

TEST_CASE("a ReplicationController says why its pods are refused") {
  TestCluster cluster;
  cluster.api.json("POST", kControllers, 201, body(R"("serviceAccountName":"late",)"));
  cluster.run("replication_controller");
  const auto failure = [&] {
    const json::Value set = cluster.api.json("GET", kControllers + "/r", 200);
    const json::Value* conditions = set.find_path({"status", "conditions"});
    if (conditions == nullptr) return std::string();
    const json::Value& first = conditions->as_array().front();
    return first.get_string("type") + " " + first.get_string("reason");
  };
  CHECK(eventually([&] { return failure() == "ReplicaFailure FailedCreate"; }));
  cluster.api.json("POST", "/api/v1/namespaces/default/serviceaccounts", 201,
                   R"({"metadata":{"name":"late"}})");
  CHECK(eventually([&] { return failure().empty(); }));

  const std::string admission = "/apis/admissionregistration.k8s.io/v1/";
  cluster.api.json("POST", admission + "validatingadmissionpolicies", 201, R"({"metadata":{"name":"keep"},
    "spec":{"validations":[{"expression":"false"}],"matchConstraints":{"resourceRules":[
      {"apiGroups":[""],"apiVersions":["v1"],"resources":["pods"],"operations":["DELETE"]}]}}})");
  cluster.api.json(
      "POST", admission + "validatingadmissionpolicybindings", 201,
      R"({"metadata":{"name":"keep"},"spec":{"policyName":"keep","validationActions":["Deny"]}})");
  cluster.api.json("PATCH", kControllers + "/r", 200, R"({"spec":{"replicas":0}})", kMergePatch);
  CHECK(eventually([&] { return failure() == "ReplicaFailure FailedDelete"; }));
}

}  // namespace
}  // namespace coxswain::controllers
