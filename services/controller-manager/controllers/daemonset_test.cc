#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kSets = "/apis/apps/v1/namespaces/default/daemonsets";
const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kRevisions = "/apis/apps/v1/namespaces/default/controllerrevisions";
const std::string kMergePatch = "application/merge-patch+json";
const std::string kStrategicPatch = "application/strategic-merge-patch+json";

json::Array items(TestCluster& cluster, const std::string& path) {
  return cluster.api.json("GET", path, 200).find("items")->as_array();
}

void add_node(TestCluster& cluster, const std::string& name, const std::string& labels) {
  cluster.api.json("POST", "/api/v1/nodes", 201,
                   R"({"metadata":{"name":")" + name + R"(","labels":)" + labels + "}}");
  // The controller that removes the taint of a new Node does not run here.
  cluster.api.json("PATCH", "/api/v1/nodes/" + name, 200, R"({"spec":{"taints":null}})",
                   "application/merge-patch+json");
}

std::string wanted_node(const json::Value& pod) {
  const json::Value* terms =
      pod.find_path({"spec", "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution",
                     "nodeSelectorTerms"});
  return terms->as_array()
      .front()
      .find("matchFields")
      ->as_array()
      .front()
      .find("values")
      ->as_array()
      .front()
      .as_string();
}

// Simulates the scheduler and the kubelets.
void run_pods(TestCluster& cluster) {
  for (const json::Value& pod : items(cluster, kPods)) {
    const std::string path = kPods + "/" + pod.get_string_path({"metadata", "name"});
    if (pod.find_path({"metadata", "deletionTimestamp"}) != nullptr) {
      cluster.api.send("DELETE", path, R"({"gracePeriodSeconds":0})");
    } else if (pod.get_string_path({"status", "phase"}) != "Running") {
      cluster.api.send("POST", path + "/binding",
                       R"({"target":{"kind":"Node","name":")" + wanted_node(pod) + R"("}})");
      cluster.api.send("PATCH", path + "/status",
                       R"({"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True",
                          "lastTransitionTime":"2020-01-01T00:00:00Z"}]}})",
                       kMergePatch);
    }
  }
}

TEST_CASE("a DaemonSet follows node changes, rolls out a template, and rolls back") {
  TestCluster cluster;
  add_node(cluster, "n1", R"({"disk":"ssd"})");
  add_node(cluster, "n2", R"({"disk":"ssd"})");
  add_node(cluster, "n3", "{}");
  cluster.api.json("POST", kSets, 201,
                   R"({"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"a":"b"}},
      "template":{"metadata":{"labels":{"a":"b"}},"spec":{"nodeSelector":{"disk":"ssd"},
      "containers":[{"name":"c","image":"i:1"}]}}}})");
  cluster.run("daemonset");
  const auto count = [&](const char* member) {
    return cluster.api.json("GET", kSets + "/d", 200).find("status")->get_int(member);
  };
  const auto complete = [&](int nodes) {
    return [&, nodes] {
      run_pods(cluster);
      return count("desiredNumberScheduled") == nodes && count("updatedNumberScheduled") == nodes &&
             count("numberAvailable") == nodes &&
             items(cluster, kPods).size() == static_cast<std::size_t>(nodes);
    };
  };
  CHECK(eventually(complete(2)));
  cluster.api.json("PATCH", "/api/v1/nodes/n3", 200, R"({"metadata":{"labels":{"disk":"ssd"}}})",
                   kMergePatch);
  CHECK(eventually(complete(3)));
  cluster.api.json("PATCH", "/api/v1/nodes/n3", 200, R"({"metadata":{"labels":{"disk":null}}})", kMergePatch);
  CHECK(eventually(complete(2)));

  const json::Value first = items(cluster, kRevisions).front();
  CHECK(first.get_int("revision") == 1);
  CHECK(
      json::write(*first.find("data"))
          .starts_with(R"({"spec":{"template":{"$patch":"replace","metadata":{"labels":{"a":"b"}},"spec":)"));
  const auto has_image = [&](const std::string& image) {
    return [&, image] {
      if (!complete(2)()) return false;
      for (const json::Value& pod : items(cluster, kPods)) {
        const auto& container = pod.find_path({"spec", "containers"})->as_array().front();
        if (container.get_string("image") != image) return false;
      }
      return true;
    };
  };
  cluster.api.json("PATCH", kSets + "/d", 200,
                   R"({"spec":{"template":{"spec":{"containers":[{"name":"c","image":"i:2"}]}}}})",
                   kStrategicPatch);
  CHECK(eventually(has_image("i:2")));
  CHECK(items(cluster, kRevisions).size() == 2);
  // `kubectl rollout undo` sends the same patch.
  cluster.api.json("PATCH", kSets + "/d", 200, json::write(*first.find("data")), kStrategicPatch);
  CHECK(eventually(has_image("i:1")));
  CHECK(items(cluster, kRevisions).size() == 2);
  CHECK(cluster.api.json("GET", kRevisions + "/" + first.get_string_path({"metadata", "name"}), 200)
            .get_int("revision") == 3);
}

TEST_CASE("a DaemonSet replaces a pod that has failed") {
  TestCluster cluster;
  add_node(cluster, "n1", "{}");
  cluster.api.json("POST", kSets, 201,
                   R"({"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"a":"b"}},
      "template":{"metadata":{"labels":{"a":"b"}},"spec":{"containers":[{"name":"c","image":"i:1"}]}}}})");
  cluster.run("daemonset");
  CHECK(eventually([&] { return items(cluster, kPods).size() == 1; }));
  const std::string name = items(cluster, kPods).front().get_string_path({"metadata", "name"});
  cluster.api.json("PATCH", kPods + "/" + name + "/status", 200, R"({"status":{"phase":"Failed"}})",
                   kMergePatch);
  CHECK(eventually([&] {
    const json::Array pods = items(cluster, kPods);
    return pods.size() == 1 && pods.front().get_string_path({"metadata", "name"}) != name;
  }));
}

TEST_CASE("a DaemonSet creates no pod that its selector excludes") {
  TestCluster cluster;
  add_node(cluster, "n1", "{}");
  cluster.api.json("POST", kSets, 201, R"({"metadata":{"name":"d"},"spec":{
    "selector":{"matchExpressions":[{"key":"controller-revision-hash","operator":"DoesNotExist"}]},
    "template":{"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  cluster.run("daemonset");
  CHECK(eventually(
      [&] { return json::write(items(cluster, "/api/v1/events")).contains("The selector excludes"); }));
  CHECK(items(cluster, kPods).empty());
}

}  // namespace
}  // namespace coxswain::controllers
