#include "libs/common/base/clock.h"
#include "services/controller-manager/controllers/resource_quota_plan.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kQuotas = "/api/v1/namespaces/default/resourcequotas";
const std::string kMaps = "/api/v1/namespaces/default/configmaps";
const std::string kSets = "/apis/apps/v1/namespaces/default/replicasets";
const std::string kMerge = "application/merge-patch+json";

TEST_CASE("a new quota counts the existing objects, and then tracks all writes") {
  TestCluster cluster;
  cluster.api.json("POST", kMaps, 201, R"({"metadata":{"name":"a"}})");
  cluster.run("resource_quota");
  cluster.api.json("POST", kQuotas, 201,
                   R"({"metadata":{"name":"q"},"spec":{"hard":{"configmaps":"2","pods":"5","cpu":"1",
                       "count/replicasets.apps":"1","resourcequotas":"3","count/odd.example.com":"1"}}})");
  const auto used = [&](const char* name) {
    return cluster.api.json("GET", kQuotas + "/q", 200).get_string_path({"status", "used", name});
  };
  // The usage of ReplicaSets is written last (decision 0103).
  REQUIRE(eventually([&] { return used("configmaps") == "1" && !used("count/replicasets.apps").empty(); }));
  for (const auto& [name, amount] :
       {std::pair("pods", "0"), std::pair("cpu", "0"), std::pair("resourcequotas", "1"),
        std::pair("count/replicasets.apps", "0"), std::pair("count/odd.example.com", "")}) {
    INFO(name);
    CHECK(used(name) == amount);
  }
  const std::string set =
      R"("spec":{"replicas":0,"selector":{"matchLabels":{"a":"b"}},"template":{
          "metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})";
  cluster.api.json("POST", kSets, 201, R"({"metadata":{"name":"a"},)" + set);
  cluster.api.json("POST", kSets, 403, R"({"metadata":{"name":"b"},)" + set);
  CHECK(used("count/replicasets.apps") == "1");
  cluster.api.json("DELETE", kSets + "/a", 200);
  CHECK(used("count/replicasets.apps") == "0");

  cluster.api.json("POST", kMaps, 201, R"({"metadata":{"name":"b"}})");
  cluster.api.json("POST", kMaps, 403, R"({"metadata":{"name":"c"}})");
  cluster.api.json("PATCH", kQuotas + "/q", 200, R"({"spec":{"hard":{"configmaps":"3"}}})", kMerge);
  CHECK(eventually(
      [&] { return cluster.api.send("POST", kMaps, R"({"metadata":{"name":"c"}})")->status() == 201; }));
  CHECK(used("configmaps") == "3");
}

TEST_CASE("a pod that finishes long after its deletion frees its quota") {
  TestCluster cluster;
  const std::string pods = "/api/v1/namespaces/default/pods";
  cluster.api.json(
      "POST", pods, 201,
      R"({"metadata":{"name":"p"},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}})");
  cluster.run("resource_quota");
  cluster.api.json("POST", kQuotas, 201, R"({"metadata":{"name":"q"},"spec":{"hard":{"pods":"1"}}})");
  const auto used = [&] {
    return cluster.api.json("GET", kQuotas + "/q", 200).get_string_path({"status", "used", "pods"});
  };
  REQUIRE(eventually([&] { return used() == "1"; }));
  cluster.api.json("DELETE", pods + "/p?gracePeriodSeconds=1", 200);
  const std::int64_t overdue_ms = system_clock().now_ms() + 2'100;
  REQUIRE(eventually([&] { return system_clock().now_ms() > overdue_ms; }));
  cluster.api.json("PATCH", pods + "/p/status", 200, R"({"status":{"phase":"Failed"}})", kMerge);
  CHECK(eventually([&] { return used() == "0"; }));
}

TEST_CASE("a late first count does not replace a usage that is already tracked") {
  TestCluster cluster;
  const std::string status = kQuotas + "/q/status";
  cluster.api.json("POST", kQuotas, 201, R"({"metadata":{"name":"q"}})");
  json::Value quota = cluster.api.json(
      "PATCH", status, 200, R"({"status":{"hard":{"configmaps":"9","count/secrets":"9"}}})", kMerge);
  for (const char* name : {"configmaps", "count/secrets"}) {
    const std::string patch = json::write(patch_of_first_usage(quota, {{name, api::Quantity()}}));
    quota = cluster.api.json("PATCH", status, 200, patch, "application/json-patch+json");
    CHECK(quota.get_string_path({"status", "used", name}) == "0");
    cluster.api.json("PATCH", status, 422, patch, "application/json-patch+json");
    CHECK(patch_of_first_usage(quota, {{name, api::Quantity()}}).is_null());
  }
}

TEST_CASE("the status of a quota is restored after a user has changed it") {
  TestCluster cluster;
  cluster.run("resource_quota");
  cluster.api.json("POST", kQuotas, 201, R"({"metadata":{"name":"q"},"spec":{"hard":{"configmaps":"2"}}})");
  const auto status = [&] {
    const json::Value quota = cluster.api.json("GET", kQuotas + "/q", 200);
    const json::Value* found = quota.find("status");
    return found == nullptr ? std::string() : json::write(*found);
  };
  const std::string right = R"({"hard":{"configmaps":"2"},"used":{"configmaps":"0"}})";
  REQUIRE(eventually([&] { return status() == right; }));
  cluster.api.json("PATCH", kQuotas + "/q/status", 200,
                   R"({"status":{"hard":{"configmaps":"9"},"used":null}})", kMerge);
  CHECK(eventually([&] { return status() == right; }));
}

}  // namespace
}  // namespace coxswain::controllers
