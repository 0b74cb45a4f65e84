// Tests the changes that a binding may make to a pod.
#include <catch2/catch.hpp>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kPods = "/api/v1/namespaces/default/pods";

}  // namespace

TEST_CASE("a pod can still be updated after its binding") {
  Cluster cluster;
  cluster.json("POST", kPods, 201,
               R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}})");
  for (const std::string& node : {std::string("a\\nb"), std::string("UPPER"), std::string(300, 'n')}) {
    const json::Value refused =
        cluster.json("POST", kPods + "/p/binding", 422, R"({"target":{"name":")" + node + "\"}}");
    CHECK(refused.get_string("message").contains("target.name: Invalid value"));
  }
  cluster.json("POST", kPods + "/p/binding", 422,
               R"({"metadata":{"annotations":{"a b":"c"}},"target":{"name":"n"}})");
  cluster.json("POST", kPods + "/p/binding", 422,
               R"({"metadata":{"annotations":{"kubernetes.io/config.mirror":""}},"target":{"name":"n"}})");
  cluster.json("POST", kPods + "/p/binding", 201,
               R"({"metadata":{"annotations":{"a":"b"},"labels":{"c":"d"}},"target":{"name":"n"}})");
  CHECK(cluster.json("GET", kPods + "/p", 200).get_string_path({"metadata", "labels", "c"}) == "d");
}

TEST_CASE("an object of the maximum size for users can still be deleted and get a status") {
  Cluster cluster;
  const auto pod = [](std::size_t bytes) {
    return R"({"metadata":{"name":"p"},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i","env":[{"name":"A",)"
           R"("value":")" +
           std::string(bytes, 'x') + R"("}]}]}})";
  };
  std::size_t fits = 1u << 20, too_large = 3u << 19;
  while (too_large - fits > 1) {  // a binary search for the largest pod that is accepted
    const std::size_t middle = (fits + too_large) / 2;
    const int status = cluster.send("POST", kPods, pod(middle))->status();
    if (status == 201) {
      cluster.json("DELETE", kPods + "/p", 200, R"({"gracePeriodSeconds":0})");
      fits = middle;
    } else {
      REQUIRE(status == 413);
      too_large = middle;
    }
  }
  cluster.json("POST", kPods, 201, pod(fits));
  cluster.json("PATCH", kPods + "/p/status", 200,
               R"({"status":{"message":")" + std::string(1000, 'm') + "\"}}", "application/merge-patch+json");
  cluster.json("DELETE", kPods + "/p", 200, R"({"gracePeriodSeconds":30})");
  CHECK(cluster.json("GET", kPods + "/p", 200).find_path({"metadata", "deletionTimestamp"}) != nullptr);
}

TEST_CASE("the resourceVersion of a binding is a precondition") {
  Cluster cluster;
  const json::Value pod = cluster.json(
      "POST", kPods, 201, R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}]}})");
  const auto binding = [](const std::string& version) {
    return R"({"target":{"name":"n"},"metadata":{"resourceVersion":")" + version + "\"}}";
  };
  cluster.json("POST", kPods + "/p/binding", 409, binding("1"));
  cluster.json("POST", kPods + "/p/binding", 201,
               binding(pod.get_string_path({"metadata", "resourceVersion"})));
}
