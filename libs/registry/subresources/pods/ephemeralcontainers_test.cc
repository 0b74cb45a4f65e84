// Tests the requests that `kubectl debug` sends, and invalid requests.
#include <catch2/catch.hpp>

#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kMerge = "application/merge-patch+json";
const std::string kPod = R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i:1"}]}})";

}  // namespace

TEST_CASE("ephemeral containers are added to a pod through their subresource only") {
  Cluster cluster;
  cluster.json("POST", kPods, 201, kPod);
  const std::string target = kPods + "/p/ephemeralcontainers";
  const std::string strategic = "application/strategic-merge-patch+json";
  const auto patch = [&](const std::string& container, int code) {
    return cluster.json("PATCH", target, code, R"({"spec":{"ephemeralContainers":[)" + container + "]}}",
                        strategic);
  };
  const std::string debugger = R"({"name":"d","image":"tools","targetContainerName":"c","stdin":true})";
  // Other changes in the request are ignored.
  const json::Value pod = cluster.json(
      "PATCH", target, 200,
      R"({"metadata":{"labels":{"a":"b"}},"status":{"phase":"Failed"},"spec":{"activeDeadlineSeconds":1,"ephemeralContainers":[)" +
          debugger + "]}}",
      strategic);
  const json::Array& made = pod.find_path({"spec", "ephemeralContainers"})->as_array();
  REQUIRE(made.size() == 1);
  CHECK(made[0].get_string("imagePullPolicy") == "Always");
  CHECK(made[0].get_string("terminationMessagePolicy") == "File");
  CHECK(pod.find("metadata")->get_int("generation") == 2);
  CHECK(pod.find_path({"metadata", "labels"}) == nullptr);
  CHECK(pod.find_path({"spec", "activeDeadlineSeconds"}) == nullptr);
  CHECK(pod.get_string_path({"status", "phase"}) == "Pending");
  CHECK(cluster.json("GET", target, 200) == pod);

  CHECK(patch(R"({"name":"e","image":"tools"})", 200)
            .find_path({"spec", "ephemeralContainers"})
            ->as_array()
            .size() == 2);
  struct Row {
    std::string container;
    const char* field;
    const char* message;
  };
  const Row rows[] = {
      {R"({"name":"d","image":"other"})", "spec.ephemeralContainers",
       "Forbidden: existing ephemeral containers \"d\" may not be changed\n"},
      {R"({"name":"c","image":"i"})", "spec.ephemeralContainers[0].name", "Duplicate value: \"c\""},
      {R"({"name":"f","image":"i","env":[{"name":"a","valueFrom":{"fileKeyRef":{"volumeName":"v","path":"p","key":"k"}}}]})",
       "spec.ephemeralContainers[0].env[0].valueFrom.fileKeyRef.volumeName", "Not found: \"v\""},
      {R"({"name":"f"})", "spec.ephemeralContainers[0].image", "Required value"},
      {R"({"name":"f","image":"i","targetContainerName":"d"})",
       "spec.ephemeralContainers[0].targetContainerName", "Not found: \"d\""},
      {R"({"name":"f","image":"i","ports":[{"containerPort":1}]})", "spec.ephemeralContainers[0].ports",
       "Forbidden: cannot be set for an Ephemeral Container"},
      {R"({"name":"f","image":"i","resources":{"limits":{"cpu":"1"}}})",
       "spec.ephemeralContainers[0].resources", "Forbidden: cannot be set for an Ephemeral Container"},
      {R"({"name":"f","image":"i","lifecycle":{"preStop":{"sleep":{"seconds":1}}}})",
       "spec.ephemeralContainers[0].lifecycle", "Forbidden: cannot be set for an Ephemeral Container"},
  };
  for (const Row& row : rows) {
    INFO(row.container);
    const json::Value refused = patch(row.container, 422);
    const json::Array& causes = refused.find_path({"details", "causes"})->as_array();
    REQUIRE(causes.size() == 1);
    CHECK(causes[0].get_string("field") == row.field);
    CHECK(causes[0].get_string("message") == row.message);
  }
  // A PUT contains the complete list.
  CHECK(cluster
            .json("PUT", target, 422,
                  R"({"metadata":{"name":"p"},"spec":{"ephemeralContainers":[)" + debugger + "]}}")
            .get_string("message")
            .contains(R"(existing ephemeral containers "e" may not be removed)"));
  cluster.json("PATCH", kPods + "/p", 422, R"({"spec":{"ephemeralContainers":[{"name":"x","image":"i"}]}})",
               strategic);
  cluster.json("PATCH", kPods + "/p", 200, R"({"metadata":{"labels":{"a":"b"}}})", kMerge);
  cluster.json("PATCH", kPods + "/none/ephemeralcontainers", 404, "{}", strategic);
}

TEST_CASE("the catalogue's other rules for pods also apply to ephemeral containers") {
  Cluster cluster;
  std::vector<CatalogueEntry> entries = Catalogue::built_in()->entries();
  Strategy uncounted;
  for (CatalogueEntry& entry : entries) {
    if (entry.resource->kind != "Pod") continue;
    uncounted = *entry.strategy;
    uncounted.has_generation = false;
    entry.strategy = &uncounted;
  }
  cluster.registry->catalogue().publish(std::make_shared<const Catalogue>(std::move(entries)));
  cluster.json("POST", kPods, 201, kPod);
  const json::Value pod =
      cluster.json("PATCH", kPods + "/p/ephemeralcontainers", 200,
                   R"({"spec":{"ephemeralContainers":[{"name":"d","image":"i"}]}})", kMerge);
  CHECK(pod.find_path({"metadata", "generation"}) == nullptr);
}
