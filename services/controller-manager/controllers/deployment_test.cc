#include <catch2/catch.hpp>

#include "libs/common/base/sleep.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kDeployments = "/apis/apps/v1/namespaces/default/deployments";
const std::string kSets = "/apis/apps/v1/namespaces/default/replicasets";
const std::string kMerge = "application/merge-patch+json";

void create_deployment(TestCluster& cluster, const std::string& more_spec = "") {
  cluster.api.json("POST", kDeployments, 201, R"({"metadata":{"name":"d"},"spec":{)" + more_spec + R"(
    "selector":{"matchLabels":{"a":"b"}},"template":{
    "metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
}

json::Array replica_sets(TestCluster& cluster) {
  return cluster.api.json("GET", kSets, 200).find("items")->as_array();
}

bool has_status(TestCluster& cluster) {
  return cluster.api.json("GET", kDeployments + "/d", 200).find_path({"status", "observedGeneration"}) !=
         nullptr;
}

}  // namespace

TEST_CASE("a Deployment creates no ReplicaSet that its selector excludes") {
  TestCluster cluster;
  cluster.api.json("POST", "/apis/apps/v1/namespaces/default/deployments", 201,
                   R"({"metadata":{"name":"d"},"spec":{
    "selector":{"matchLabels":{"pod-template-hash":"x"}},"template":{
    "metadata":{"labels":{"pod-template-hash":"x"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  cluster.run("deployment");
  CHECK(eventually(
      [&] { return cluster.api.send("GET", "/api/v1/events")->body().contains("must not use the label"); }));
  CHECK(cluster.requests("POST /apis/apps") == 0);
}

TEST_CASE("the plan for a deleted Deployment is not applied to a new one of the same name") {
  TestCluster cluster;
  create_deployment(cluster);
  cluster.hold("/status");
  cluster.run("deployment");
  REQUIRE(eventually([&] { return cluster.is_holding(); }));
  cluster.api.json("DELETE", kDeployments + "/d", 200);
  create_deployment(cluster, R"("paused":true,)");
  cluster.release();
  REQUIRE(eventually([&] { return has_status(cluster); }));
  CHECK(cluster.api.json("GET", kDeployments + "/d", 200).find_path({"metadata", "annotations"}) == nullptr);
  CHECK(replica_sets(cluster).empty());
}

TEST_CASE("a Deployment does not scale a ReplicaSet that was released after the plan was made") {
  TestCluster cluster;
  create_deployment(cluster);
  cluster.run("deployment");
  REQUIRE(eventually([&] { return has_status(cluster); }));
  const std::string set = kSets + "/" + replica_sets(cluster).at(0).get_string_path({"metadata", "name"});
  cluster.hold("/status");  // The controller restores the revision annotation before it scales.
  cluster.api.json("PATCH", kDeployments + "/d", 200,
                   R"({"metadata":{"annotations":null},"spec":{"replicas":5}})", kMerge);
  REQUIRE(eventually([&] { return cluster.is_holding(); }));
  cluster.api.json("PATCH", set, 200, R"({"metadata":{"labels":{"a":"c"},"ownerReferences":null}})", kMerge);
  sleep_for_ms(200, {});  // lets the informer see the change
  cluster.release();
  REQUIRE(eventually([&] { return replica_sets(cluster).size() == 2; }));
  CHECK(*cluster.api.json("GET", set, 200).find_path({"spec", "replicas"}) == json::Value(1));
}

}  // namespace coxswain::controllers
