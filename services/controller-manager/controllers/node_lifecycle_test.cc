#include <chrono>
#include <thread>

#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("a node's late report is not overwritten") {
  TestCluster cluster;
  cluster.api.json("POST", "/api/v1/nodes", 201,
                   R"({"metadata":{"name":"n"},"status":{"conditions":[{"type":"Ready","status":"True",
                       "lastHeartbeatTime":"2026-01-01T00:00:00Z"}]}})");
  cluster.set_node_grace_ms(100);
  cluster.hold("/status");
  cluster.run("node_lifecycle");
  REQUIRE(eventually([&] { return cluster.is_holding(); }));
  const std::string late = "2030-01-01T00:00:00Z";
  cluster.api.json(
      "PATCH", "/api/v1/nodes/n/status", 200,
      R"({"status":{"conditions":[{"type":"Ready","status":"True","lastHeartbeatTime":")" + late + "\"}]}}",
      "application/merge-patch+json");
  cluster.release();
  // The node is silent again, so it is marked after a second grace period.
  std::string node;
  REQUIRE(eventually([&] {
    node = cluster.api.send("GET", "/api/v1/nodes/n")->body();
    return node.contains("NodeStatusUnknown");
  }));
  CHECK(node.contains(late));
}

TEST_CASE("the running pods of a tainted node are evicted before the finished ones") {
  const std::string pods = "/api/v1/namespaces/default/pods";
  TestCluster cluster;
  cluster.api.json(
      "POST", "/api/v1/nodes", 201,
      R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"example.com/lost","effect":"NoExecute"}]}})");
  // The finalizer keeps each pod, so that its resourceVersion tells when it was deleted.
  for (const std::string name : {"a", "b", "running", "y", "z"}) {
    cluster.api.json("POST", pods, 201,
                     R"({"metadata":{"name":")" + name + R"(","finalizers":["example.com/keep"]},
                         "spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}})");
    if (name != "running")
      cluster.api.json("PATCH", pods + "/" + name + "/status", 200, R"({"status":{"phase":"Succeeded"}})",
                       "application/merge-patch+json");
  }
  const auto deleted_at = [&](const std::string& name) {
    json::Value pod;
    REQUIRE(eventually([&] {
      pod = cluster.api.json("GET", pods + "/" + name, 200);
      return pod.find_path({"metadata", "deletionTimestamp"}) != nullptr;
    }));
    return std::stoll(pod.get_string_path({"metadata", "resourceVersion"}));
  };
  cluster.run("node_lifecycle");
  const auto running = deleted_at("running");
  for (const char* finished : {"a", "b", "y", "z"}) CHECK(running < deleted_at(finished));
}

TEST_CASE("the namespaces take turns when the pods of a tainted node are evicted") {
  TestCluster cluster;
  cluster.api.json(
      "POST", "/api/v1/nodes", 201,
      R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"example.com/lost","effect":"NoExecute"}]}})");
  const auto pods_of = [](const std::string& ns) { return "/api/v1/namespaces/" + ns + "/pods"; };
  for (int i = 0; i < 63; ++i) {
    cluster.api.json("POST", pods_of(i % 21 == 10 ? "kube-public" : "default"), 201,
                     R"({"metadata":{"generateName":"p","finalizers":["example.com/keep"]},
                         "spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}})");
  }
  // The finalizer keeps each pod, so that its resourceVersion tells when it was deleted.
  const auto deletions = [&](const std::string& ns) {
    std::vector<long long> out;
    const json::Value list = cluster.api.json("GET", pods_of(ns), 200);
    for (const json::Value& pod : list.find("items")->as_array()) {
      if (pod.find_path({"metadata", "deletionTimestamp"}) != nullptr)
        out.push_back(std::stoll(pod.get_string_path({"metadata", "resourceVersion"})));
    }
    std::sort(out.begin(), out.end());
    return out;
  };
  cluster.run("node_lifecycle");
  REQUIRE(eventually([&] { return deletions("default").size() + deletions("kube-public").size() == 63; }));
  CHECK(deletions("kube-public").back() < deletions("default")[15]);
}

TEST_CASE("a taint survives if it is added while the controller marks a silent node") {
  const std::string node = "/api/v1/nodes/n";
  TestCluster cluster;
  cluster.api.json("POST", "/api/v1/nodes", 201,
                   R"({"metadata":{"name":"n"},"status":{"conditions":[{"type":"Ready","status":"True"}]}})");
  cluster.set_node_grace_ms(200);
  cluster.hold(node + "/status");
  cluster.run("node_lifecycle");
  const auto has = [&](const std::string& target, const char* text) {
    return cluster.api.send("GET", target)->body().contains(text);
  };
  // When the controller's write is blocked, the controller has already planned the node's taints.
  REQUIRE(eventually([&] { return cluster.is_holding(); }));
  cluster.api.json("PATCH", node, 200, R"({"spec":{"taints":[{"key":"untrusted","effect":"NoSchedule"}]}})",
                   "application/merge-patch+json");
  cluster.release();
  REQUIRE(eventually([&] { return has(node, "node.kubernetes.io/unreachable"); }));
  CHECK(has(node, "untrusted"));
  CHECK(eventually([&] { return has("/api/v1/events", "NodeNotReady"); }));
}

TEST_CASE("a taint evicts pods even if the Node cannot be written") {
  const std::string pods = "/api/v1/namespaces/default/pods";
  TestCluster cluster;
  cluster.api.json(
      "POST", "/api/v1/nodes", 201,
      R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"untrusted","effect":"NoExecute"}]}})");
  cluster.api.json("POST", pods, 201, R"({"metadata":{"name":"p"},"spec":{"nodeName":"n",
    "tolerations":[{"key":"untrusted","effect":"NoExecute","tolerationSeconds":1}],
    "containers":[{"name":"c","image":"i"}]}})");
  const std::string admission = "/apis/admissionregistration.k8s.io/v1/validatingadmission";
  cluster.api.json("POST", admission + "policies", 201, R"({"metadata":{"name":"p"},"spec":{
    "validations":[{"expression":"false"}],"matchConstraints":{"resourceRules":[
      {"apiGroups":[""],"apiVersions":["v1"],"operations":["UPDATE"],"resources":["nodes"]}]}}})");
  cluster.api.json("POST", admission + "policybindings", 201,
                   R"({"metadata":{"name":"p"},"spec":{"policyName":"p","validationActions":["Deny"]}})");
  cluster.run("node_lifecycle");
  CHECK(eventually([&] {
    return cluster.api.json("GET", pods + "/p", 200).find_path({"metadata", "deletionTimestamp"}) != nullptr;
  }));
  CHECK_THAT(cluster.api.send("GET", "/api/v1/nodes/n")->body(), !Catch::Contains("timeAdded"));
}

TEST_CASE("removing a taint cancels a pending eviction") {
  const std::string pods = "/api/v1/namespaces/default/pods";
  TestCluster cluster;
  cluster.api.json("POST", "/api/v1/nodes", 201,
                   R"({"metadata":{"name":"n"},"spec":{"taints":[{"key":"t","effect":"NoExecute"}]}})");
  for (const std::string seconds : {"0", "6"}) {
    cluster.api.json("POST", pods, 201,
                     R"({"metadata":{"name":"after-)" + seconds + R"("},"spec":{"nodeName":"n",
      "containers":[{"name":"c","image":"i"}],
      "tolerations":[{"key":"t","effect":"NoExecute","tolerationSeconds":)" +
                         seconds + "}]}}");
  }
  const auto is_evicted = [&](const std::string& name) {
    return cluster.api.json("GET", pods + "/" + name, 200).find_path({"metadata", "deletionTimestamp"}) !=
           nullptr;
  };
  const auto began = std::chrono::steady_clock::now();
  cluster.run("node_lifecycle");
  REQUIRE(eventually([&] { return is_evicted("after-0"); }));
  cluster.api.json("PATCH", "/api/v1/nodes/n", 200, R"({"spec":{"taints":null}})",
                   "application/merge-patch+json");
  if (std::chrono::steady_clock::now() - began > std::chrono::seconds(3)) {
    WARN("the machine was too slow to remove the taint in time");
    return;
  }
  std::this_thread::sleep_for(std::chrono::seconds(7));
  CHECK_FALSE(is_evicted("after-6"));
}

}  // namespace
}  // namespace coxswain::controllers
