#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kBudgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kSets = "/apis/apps/v1/namespaces/default/replicasets";
const std::string kMerge = "application/merge-patch+json";

struct Budget {
  TestCluster& cluster;
  std::string name;

  void make(const std::string& spec) const {
    cluster.api.json("POST", kBudgets, 201,
                     R"({"metadata":{"name":")" + name +
                         R"("},"spec":{"selector":{"matchLabels":{"a":"b"}},)" + spec + "}}");
  }
  bool allows(int disruptions) const {
    const json::Value budget = cluster.api.json("GET", kBudgets + "/" + name, 200);
    const json::Value* status = budget.find("status");
    return status != nullptr && status->get_int("disruptionsAllowed", -1) == disruptions;
  }
};

void run_pod(TestCluster& cluster, const std::string& name, const std::string& owners = "[]") {
  cluster.api.json("POST", kPods, 201,
                   R"({"metadata":{"name":")" + name + R"(","labels":{"a":"b"},"ownerReferences":)" + owners +
                       R"(},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}})");
  cluster.api.json("PATCH", kPods + "/" + name + "/status", 200,
                   R"({"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}})",
                   kMerge);
}

int evict(TestCluster& cluster, const std::string& name) {
  return cluster.api
      .send("POST", kPods + "/" + name + "/eviction", R"({"metadata":{"name":")" + name + "\"}}")
      ->status();
}

TEST_CASE("evictions wait until the budget allows them") {
  TestCluster cluster;
  cluster.run("disruption");
  const Budget budget{cluster, "b"};
  budget.make(R"("minAvailable":2)");
  for (const char* name : {"p1", "p2", "p3"}) run_pod(cluster, name);
  REQUIRE(eventually([&] { return budget.allows(1); }));
  CHECK(evict(cluster, "p1") == 201);
  CHECK(evict(cluster, "p2") == 429);
  run_pod(cluster, "p4");
  REQUIRE(eventually([&] { return budget.allows(1); }));
  CHECK(evict(cluster, "p2") == 201);
}

TEST_CASE("a budget reads the size of a ReplicationController from the cache") {
  TestCluster cluster;
  const json::Value owner = cluster.api.json("POST", "/api/v1/namespaces/default/replicationcontrollers", 201,
                                             R"({"metadata":{"name":"r"},"spec":{"replicas":1,"template":{
          "metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  run_pod(cluster, "p",
          R"([{"apiVersion":"v1","kind":"ReplicationController","name":"r","controller":true,"uid":")" +
              owner.get_string_path({"metadata", "uid"}) + "\"}]");
  const Budget budget{cluster, "b"};
  budget.make(R"("maxUnavailable":1)");
  cluster.run("disruption");
  CHECK(eventually([&] { return budget.allows(1); }));
  CHECK(cluster.requests("/scale") == 0);
}

TEST_CASE("a budget in percent depends on the owners of the pods") {
  TestCluster cluster;
  cluster.run("disruption");
  const json::Value set = cluster.api.json(
      "POST", kSets, 201,
      R"({"metadata":{"name":"r"},"spec":{"replicas":4,"selector":{"matchLabels":{"a":"b"}},"template":{
          "metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  const auto owner = [&](const std::string& kind, const std::string& uid) {
    return R"([{"apiVersion":"apps/v1","kind":")" + kind + R"(","name":"r","controller":true,"uid":")" + uid +
           "\"}]";
  };
  for (const char* name : {"p1", "p2", "p3", "p4"})
    run_pod(cluster, name, owner("ReplicaSet", set.get_string_path({"metadata", "uid"})));
  const Budget half{cluster, "half"};
  half.make(R"("minAvailable":"50%")");
  CHECK(eventually([&] { return half.allows(2); }));

  // No eviction is allowed when the owner of a pod is unknown.
  run_pod(cluster, "p5", owner("StatefulSet", "00000000-0000-4000-8000-000000000000"));
  CHECK(eventually([&] { return half.allows(0); }));
  const json::Value budget = cluster.api.json("GET", kBudgets + "/half", 200);
  CHECK(budget.find_path({"status", "conditions"})->as_array().at(0).get_string("reason") == "SyncFailed");
}

}  // namespace
}  // namespace coxswain::controllers
