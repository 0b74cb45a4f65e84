#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kSets = "/apis/apps/v1/namespaces/default/statefulsets";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kClaims = "/api/v1/namespaces/default/persistentvolumeclaims";
const std::string kRevisions = "/apis/apps/v1/namespaces/default/controllerrevisions";
const std::string kMergePatch = "application/merge-patch+json";
const std::string kStrategicPatch = "application/strategic-merge-patch+json";

json::Array items(TestCluster& cluster, const std::string& path) {
  return cluster.api.json("GET", path, 200).find("items")->as_array();
}

std::string names(TestCluster& cluster, const std::string& path) {
  std::string out;
  for (const json::Value& item : items(cluster, path))
    out += (out.empty() ? "" : " ") + item.get_string_path({"metadata", "name"});
  return out;
}

// Simulates the kubelet.
void run_pods(TestCluster& cluster) {
  for (const json::Value& pod : items(cluster, kPods)) {
    if (pod.get_string_path({"status", "phase"}) == "Running") continue;
    cluster.api.send("PATCH", kPods + "/" + pod.get_string_path({"metadata", "name"}) + "/status",
                     R"({"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True",
                        "lastTransitionTime":"2020-01-01T00:00:00Z"}]}})",
                     kMergePatch);
  }
}

std::string body(const std::string& spec) {
  return R"({"metadata":{"name":"web"},"spec":{"serviceName":"svc",)" + spec +
         R"("selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},
           "spec":{"containers":[{"name":"c","image":"i:1"}]}}}})";
}

TEST_CASE("a StatefulSet creates its pods in order, rolls out a template, and rolls back") {
  TestCluster cluster;
  cluster.api.json("POST", kSets, 201, body(R"("replicas":2,)"));
  cluster.run("statefulset");
  CHECK(eventually([&] { return names(cluster, kPods) == "web-0"; }));
  const auto status = [&] { return *cluster.api.json("GET", kSets + "/web", 200).find("status"); };
  const auto complete = [&](const std::string& image) {
    return [&, image] {
      run_pods(cluster);
      for (const json::Value& pod : items(cluster, kPods)) {
        const auto& container = pod.find_path({"spec", "containers"})->as_array().front();
        if (container.get_string("image") != image) return false;
      }
      const json::Value now = status();
      return now.get_int("availableReplicas") == 2 && now.get_int("updatedReplicas") == 2 &&
             now.get_string("currentRevision") == now.get_string("updateRevision");
    };
  };
  CHECK(eventually(complete("i:1")));
  CHECK(names(cluster, kPods) == "web-0 web-1");
  const json::Value pod = cluster.api.json("GET", kPods + "/web-1", 200);
  CHECK(pod.get_string_path({"spec", "hostname"}) == "web-1");
  CHECK(pod.get_string_path({"spec", "subdomain"}) == "svc");
  CHECK(pod.get_string_path({"metadata", "labels", "apps.kubernetes.io/pod-index"}) == "1");
  const json::Value first = items(cluster, kRevisions).front();
  CHECK(pod.get_string_path({"metadata", "labels", "controller-revision-hash"}) ==
        first.get_string_path({"metadata", "name"}));

  // A pod whose ordinal is below the partition is recreated from the old template.
  cluster.api.json("PATCH", kSets + "/web", 200,
                   R"({"spec":{"updateStrategy":{"rollingUpdate":{"partition":1}},
                      "template":{"spec":{"containers":[{"name":"c","image":"i:2"}]}}}})",
                   kStrategicPatch);
  const auto image = [&](const std::string& name) {
    const auto answer = cluster.api.send("GET", kPods + "/" + name);
    const auto found = json::parse(answer->body());
    const json::Value* containers = found.ok() ? found->find_path({"spec", "containers"}) : nullptr;
    return containers == nullptr ? std::string() : containers->as_array().front().get_string("image");
  };
  CHECK(eventually([&] {
    run_pods(cluster);
    return image("web-1") == "i:2" && status().get_int("availableReplicas") == 2;
  }));
  CHECK(image("web-0") == "i:1");
  const std::string old_uid =
      cluster.api.json("GET", kPods + "/web-0", 200).get_string_path({"metadata", "uid"});
  cluster.api.send("DELETE", kPods + "/web-0", R"({"gracePeriodSeconds":0})");
  CHECK(eventually([&] { return image("web-0") == "i:1"; }));
  CHECK(cluster.api.json("GET", kPods + "/web-0", 200).get_string_path({"metadata", "uid"}) != old_uid);

  cluster.api.json("PATCH", kSets + "/web", 200,
                   R"({"spec":{"updateStrategy":{"rollingUpdate":{"partition":0}}}})", kMergePatch);
  CHECK(eventually(complete("i:2")));
  // `kubectl rollout undo` sends the same patch.
  cluster.api.json("PATCH", kSets + "/web", 200, json::write(*first.find("data")), kStrategicPatch);
  CHECK(eventually(complete("i:1")));
  CHECK(items(cluster, kRevisions).size() == 2);
}

TEST_CASE("the pods of a StatefulSet keep their claims, until the policy says otherwise") {
  TestCluster cluster;
  cluster.run("statefulset");
  const bool cache_lags = GENERATE(false, true);
  if (cache_lags) cluster.hold("persistentvolumeclaims?watch=");
  cluster.api.json("POST", kSets, 201, body(R"("replicas":2,"podManagementPolicy":"Parallel",
      "persistentVolumeClaimRetentionPolicy":{"whenScaled":"Delete","whenDeleted":"Retain"},
      "volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{"accessModes":["ReadWriteOnce"],
      "resources":{"requests":{"storage":"1Gi"}}}}],)"));
  CHECK(eventually([&] { return names(cluster, kPods) == "web-0 web-1"; }));
  CHECK(names(cluster, kClaims) == "data-web-0 data-web-1");
  const json::Value claim = cluster.api.json("GET", kClaims + "/data-web-1", 200);
  CHECK(claim.get_string_path({"metadata", "labels", "a"}) == "b");
  const json::Value pod = cluster.api.json("GET", kPods + "/web-1", 200);
  const json::Value& volume = pod.find_path({"spec", "volumes"})->as_array().front();
  CHECK(volume.get_string_path({"persistentVolumeClaim", "claimName"}) == "data-web-1");
  cluster.api.json("PATCH", kSets + "/web", 200, R"({"spec":{"replicas":1}})", kMergePatch);
  CHECK(eventually([&] { return names(cluster, kPods) == "web-0"; }));
  const json::Value left = cluster.api.json("GET", kClaims + "/data-web-1", 200);
  const json::Value* owners = left.find_path({"metadata", "ownerReferences"});
  REQUIRE(owners != nullptr);  // the garbage collector deletes the claim with its owner
  CHECK(owners->as_array().front().get_string("uid") == pod.get_string_path({"metadata", "uid"}));
  CHECK(cluster.api.json("GET", kClaims + "/data-web-0", 200).find_path({"metadata", "ownerReferences"}) ==
        nullptr);
}

TEST_CASE("a StatefulSet limits its requests for missing claims") {
  TestCluster cluster;
  std::string templates;
  for (int i = 0; i < 200; ++i) {
    templates += std::string(i == 0 ? "" : ",") + R"({"metadata":{"name":"t)" + std::to_string(i) +
                 R"("},"spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}})";
  }
  cluster.api.json("POST", kSets, 201,
                   body(R"("replicas":0,"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Delete"},
                           "volumeClaimTemplates":[)" +
                        templates + "],"));
  cluster.api.json("POST", kPods, 201, R"({"metadata":{"name":"web-0","labels":{"a":"b"}},
      "spec":{"containers":[{"name":"c","image":"i"}]}})");
  cluster.run("statefulset");
  REQUIRE(eventually([&] { return names(cluster, kPods).empty(); }));
  CHECK(cluster.requests("persistentvolumeclaims/t") > 0);
  CHECK(cluster.requests("persistentvolumeclaims/t") < 200);
}

TEST_CASE("a StatefulSet has at most 500 claim templates, and visits each name once") {
  TestCluster cluster;
  const auto create = [&](int count, int status) {
    std::string templates;
    for (int i = 0; i < count; ++i) {
      templates += std::string(i == 0 ? "" : ",") + R"({"metadata":{"name":"same"},
          "spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}})";
    }
    cluster.api.json("POST", kSets, status,
                     body(R"("replicas":0,"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Delete"},
                             "volumeClaimTemplates":[)" +
                          templates + "],"));
  };
  create(501, 422);
  create(500, 201);
  cluster.api.json("POST", kPods, 201, R"({"metadata":{"name":"web-0","labels":{"a":"b"}},
      "spec":{"containers":[{"name":"c","image":"i"}]}})");
  cluster.run("statefulset");
  REQUIRE(eventually([&] { return names(cluster, kPods).empty(); }));
  CHECK(cluster.requests("persistentvolumeclaims/same") < 16);
}

TEST_CASE("a malformed ControllerRevision does not end the controller") {
  const std::string saved = GENERATE("5", R"({"spec":5})", R"({"metadata":{"labels":[1]}})");
  TestCluster cluster;
  const std::string apps = "/apis/apps/v1/namespaces/default/";
  cluster.api.json(
      "POST", apps + "controllerrevisions", 201,
      R"({"metadata":{"name":"bad","labels":{"a":"b"}},"revision":1,"data":{"spec":{"template":)" + saved +
          "}}}");
  cluster.api.json("POST", apps + "statefulsets", 201, R"({"metadata":{"name":"s"},"spec":{
      "selector":{"matchLabels":{"a":"b"}},"updateStrategy":{"rollingUpdate":{"partition":5}},
      "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  cluster.api.json("PATCH", apps + "statefulsets/s/status", 200, R"({"status":{"currentRevision":"bad"}})",
                   "application/merge-patch+json");
  cluster.run("statefulset");
  CHECK(eventually([&] { return cluster.requests("GET " + apps + "controllerrevisions/bad") >= 2; }));
}

}  // namespace
}  // namespace coxswain::controllers
