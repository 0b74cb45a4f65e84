#include <chrono>
#include <thread>

#include "services/controller-manager/controllers/failed_rounds.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kSets = "/apis/apps/v1/namespaces/default/replicasets";
const std::string kSpec = R"("spec":{"containers":[{"name":"c","image":"i"}]})";

std::string pods_in(const std::string& ns) { return "/api/v1/namespaces/" + ns + "/pods"; }

// How many pods of the namespace name this controller.
int owned_by(TestCluster& cluster, const std::string& ns, const std::string& uid) {
  int count = 0;
  const json::Value list = cluster.api.json("GET", pods_in(ns), 200);
  for (const auto& pod : list.find("items")->as_array()) {
    const auto* owners = pod.find_path({"metadata", "ownerReferences"});
    count += owners != nullptr && owners->as_array().front().get_string("uid") == uid;
  }
  return count;
}

TEST_CASE("a ReplicaSet adopts pods of its namespace, and makes the ones that are missing") {
  TestCluster cluster;
  const json::Value set = cluster.api.json(
      "POST", kSets, 201,
      R"({"metadata":{"name":"r"},"spec":{"replicas":3,"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},)" +
          kSpec + "}}}");
  const std::string uid = set.get_string_path({"metadata", "uid"});
  cluster.api.json("POST", pods_in("default"), 201,
                   R"({"metadata":{"name":"orphan","labels":{"a":"b"}},)" + kSpec + "}");
  // A pod in another namespace is not a replica of the set, whatever its owner reference says.
  cluster.api.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"other"}})");
  cluster.api.json(
      "POST", pods_in("other"), 201,
      R"({"metadata":{"name":"p","labels":{"a":"b"},"ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"r","controller":true,"uid":")" +
          uid + R"("}]},)" + kSpec + "}");
  cluster.run("replicaset");
  const auto has_replicas = [&](int count) {
    return [&cluster, count] {
      return cluster.api.json("GET", kSets + "/r", 200).find("status")->get_int("replicas") == count;
    };
  };
  CHECK(eventually(has_replicas(3)));
  CHECK(owned_by(cluster, "default", uid) == 3);
  CHECK(cluster.api.json("GET", pods_in("default"), 200).find("items")->as_array().size() == 3);
  cluster.api.json("PATCH", kSets + "/r", 200, R"({"spec":{"replicas":1}})", "application/merge-patch+json");
  CHECK(eventually(has_replicas(1)));
  CHECK(owned_by(cluster, "other", uid) == 1);
}

TEST_CASE("a ReplicaSet waits before it replaces new pods that it had to release") {
  TestCluster cluster;
  cluster.api.json("POST", "/api/v1/nodes", 201,
                   R"({"metadata":{"name":"n","labels":{"topology.kubernetes.io/zone":"b"}}})");
  // Admission gives each pod the zone of its node, so no pod matches the selector.
  const std::string labels = R"({"topology.kubernetes.io/zone":"a"})";
  cluster.api.json("POST", kSets, 201,
                   R"({"metadata":{"name":"r"},"spec":{"selector":{"matchLabels":)" + labels +
                       R"(},"template":{"metadata":{"labels":)" + labels +
                       R"(},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}}}})");
  cluster.run("replicaset");
  const auto count = [&] {
    return cluster.api.json("GET", pods_in("default"), 200)["items"].as_array().size();
  };
  REQUIRE(eventually([&] { return count() >= 2; }));
  std::this_thread::sleep_for(std::chrono::seconds(1));
  CHECK(count() <= 8);
}

TEST_CASE("the wait after a failed pod does not hold back the other pods") {
  TestCluster cluster;
  cluster.api.json(
      "POST", kSets, 201,
      R"({"metadata":{"name":"r"},"spec":{"replicas":2,"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},)" +
          kSpec + "}}}");
  cluster.run("replicaset");
  json::Array pods;
  const auto has_active = [&](std::size_t count) {
    return eventually([&] {
      pods =
          cluster.api.json("GET", pods_in("default") + "?fieldSelector=status.phase%3DPending", 200)["items"]
              .as_array();
      return pods.size() == count;
    });
  };
  const auto path_of = [](const json::Value& pod) {
    return pods_in("default") + "/" + pod.get_string_path({"metadata", "name"});
  };
  REQUIRE(has_active(2));
  pods[0]["status"].set("phase", "Failed");
  cluster.api.json("PUT", path_of(pods[0]) + "/status", 200, json::write(pods[0]));
  cluster.api.json("DELETE", path_of(pods[1]), 200);
  // If all pods waited, both would be created together.
  CHECK(has_active(1));
  CHECK(has_active(2));
}

TEST_CASE("a pod that fails after it was replaced holds back no other pod") {
  FailedPods failed(0);
  PodView pod;
  pod.metadata.uid = "late";
  failed.add(pod);
  CHECK(failed.count(0) == 0);
  failed.add(pod);
  CHECK(failed.count(1) == 0);
  pod.metadata.uid = "next";
  failed.add(pod);
  CHECK(failed.count(2) == 1);
}

TEST_CASE("a ReplicaSet at once replaces pods that a user takes away") {
  TestCluster cluster;
  cluster.api.json(
      "POST", kSets, 201,
      R"({"metadata":{"name":"r"},"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},)" +
          kSpec + "}}}");
  cluster.run("replicaset");
  // With a back-off, ten rounds would take many minutes.
  for (int round = 0; round < 10; ++round) {
    json::Array pods;
    REQUIRE(eventually([&] {
      pods = cluster.api.json("GET", pods_in("default") + "?labelSelector=a%3Db", 200)["items"].as_array();
      return !pods.empty();
    }));
    const std::string path = pods_in("default") + "/" + pods[0].get_string_path({"metadata", "name"});
    cluster.api.json("PATCH", path, 200, R"({"metadata":{"labels":{"a":"debug"}}})",
                     "application/merge-patch+json");
  }
}

TEST_CASE("a ReplicaSet goes on without a pod that it cannot adopt") {
  TestCluster cluster;
  cluster.api.json("POST", pods_in("default"), 201,
                   R"({"metadata":{"name":"frozen","labels":{"a":"b"}},)" + kSpec + "}");
  const std::string group = "/apis/admissionregistration.k8s.io/v1/";
  cluster.api.json("POST", group + "validatingadmissionpolicies", 201, R"({"metadata":{"name":"frozen"},
    "spec":{"validations":[{"expression":"false"}],"matchConstraints":{"resourceRules":[
      {"apiGroups":[""],"apiVersions":["v1"],"operations":["UPDATE"],"resources":["pods"]}]}}})");
  cluster.api.json(
      "POST", group + "validatingadmissionpolicybindings", 201,
      R"({"metadata":{"name":"frozen"},"spec":{"policyName":"frozen","validationActions":["Deny"]}})");
  REQUIRE(eventually([&] {
    return cluster.api
               .send("PATCH", pods_in("default") + "/frozen?dryRun=All",
                     R"({"metadata":{"labels":{"c":"d"}}})", "application/merge-patch+json")
               ->status() == 422;
  }));
  const json::Value set = cluster.api.json(
      "POST", kSets, 201,
      R"({"metadata":{"name":"r"},"spec":{"replicas":2,"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},)" +
          kSpec + "}}}");
  cluster.run("replicaset");
  const std::string uid = set.get_string_path({"metadata", "uid"});
  CHECK(eventually([&] { return owned_by(cluster, "default", uid) == 2; }));
  CHECK(cluster.api.json("GET", pods_in("default"), 200).find("items")->as_array().size() == 3);
}

TEST_CASE("a ReplicaSet reports why its pods are refused, and recovers once they are accepted") {
  TestCluster cluster;
  cluster.api.json("POST", kSets, 201, R"({"metadata":{"name":"r"},"spec":{"replicas":5,
    "selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},
    "spec":{"serviceAccountName":"late","containers":[{"name":"c","image":"i"}]}}}})");
  cluster.run("replicaset");
  const auto failure = [&] {
    const json::Value set = cluster.api.json("GET", kSets + "/r", 200);
    const auto* conditions = set.find_path({"status", "conditions"});
    return conditions == nullptr ? std::string() : conditions->as_array().front().get_string("message");
  };
  CHECK(eventually([&] { return failure().contains("late"); }));
  cluster.api.json("POST", "/api/v1/namespaces/default/serviceaccounts", 201,
                   R"({"metadata":{"name":"late"}})");
  CHECK(eventually([&] {
    return cluster.api.json("GET", pods_in("default"), 200).find("items")->as_array().size() == 5;
  }));
  CHECK(eventually([&] { return failure().empty(); }));
}

TEST_CASE("a refusal that names each new pod does not rewrite the status again and again") {
  TestCluster cluster;
  cluster.api.json("POST", "/api/v1/namespaces/default/serviceaccounts", 201,
                   R"({"metadata":{"name":"bad"},"imagePullSecrets":[{"name":"in/valid"}]})");
  cluster.api.json("POST", "/apis/apps/v1/namespaces/default/replicasets", 201, R"({"metadata":{"name":"r"},
    "spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},
      "spec":{"serviceAccountName":"bad","containers":[{"name":"c","image":"i"}]}}}})");
  cluster.run("replicaset");
  const auto status = [&] {
    return json::write(
        cluster.api.json("GET", "/apis/apps/v1/namespaces/default/replicasets/r", 200)["status"]);
  };
  const auto wait_for_attempts = [&](std::size_t count) {
    REQUIRE(eventually([&] { return cluster.requests("POST /api/v1/namespaces/default/pods") >= count; }));
  };
  wait_for_attempts(8);
  const std::string before = status();
  CHECK_THAT(before, Catch::Contains("imagePullSecrets"));
  wait_for_attempts(cluster.requests("POST /api/v1/namespaces/default/pods") + 2);
  CHECK(status() == before);
}

TEST_CASE("ReplicaSets and Deployments count their terminating pods") {
  const std::string pods = "/api/v1/namespaces/default/pods",
                    deployments = "/apis/apps/v1/namespaces/default/deployments";
  TestCluster cluster;
  cluster.api.json("POST", deployments, 201, R"({"metadata":{"name":"d"},"spec":{
    "selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},
      "spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}}}})");
  cluster.run(TestCluster::kAll);
  const auto shows = [&](const char* count, int wanted) {
    return eventually([&] {
      return cluster.api.json("GET", deployments + "/d", 200)["status"].get_int(count, -1) == wanted;
    });
  };
  REQUIRE(shows("replicas", 1));
  cluster.api.json("DELETE", pods, 200);
  CHECK(shows("terminatingReplicas", 1));
  cluster.api.json("DELETE", pods + "?gracePeriodSeconds=0", 200);
  CHECK(shows("terminatingReplicas", 0));
}

}  // namespace
}  // namespace coxswain::controllers
