// Tests PriorityClasses together with pods, using a store.
#include <catch2/catch.hpp>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kPods = "/api/v1/namespaces/default/pods";
const std::string kMerge = "application/merge-patch+json";

}  // namespace

TEST_CASE("only one PriorityClass is the default") {
  Cluster cluster;
  const std::string classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
  const auto priority_class = [](const std::string& name, const char* is_default) {
    return R"({"metadata":{"name":")" + name + R"("},"value":7,"globalDefault":)" + is_default + "}";
  };
  const auto new_pod = [&](const std::string& name) {
    json::Value pod = cluster.json(
        "POST", kPods, 201,
        R"({"metadata":{"name":")" + name + R"("},"spec":{"containers":[{"name":"c","image":"i"}]}})");
    return pod.get_string_path({"spec", "priorityClassName"}) + " " +
           std::to_string(pod.find("spec")->get_int("priority"));
  };
  CHECK(new_pod("a") == " 0");
  cluster.json("POST", classes, 201, priority_class("one", "true"));
  cluster.json("POST", classes, 201, priority_class("two", "false"));
  CHECK(new_pod("b") == "one 7");
  const std::string why = "is already marked as default. Only one default can exist";
  const std::string prefix = R"(priorityclasses.scheduling.k8s.io ")";
  CHECK(cluster.json("POST", classes, 403, priority_class("three", "true")).get_string("message") ==
        prefix + R"(three" is forbidden: PriorityClass one )" + why);
  const std::string make_default = R"({"globalDefault":true})";
  CHECK(cluster.json("PATCH", classes + "/two", 403, make_default, kMerge).get_string("message") ==
        prefix + R"(two" is forbidden: PriorityClass one )" + why);
  cluster.json("PATCH", classes + "/one", 200, R"({"globalDefault":true,"description":"x"})", kMerge);
  cluster.json("PATCH", classes + "/one", 200, R"({"globalDefault":false})", kMerge);
  CHECK(new_pod("c") == " 0");
  cluster.json("PATCH", classes + "/two", 200, make_default, kMerge);
  CHECK(new_pod("d") == "two 7");
  cluster.json("DELETE", classes + "/two", 200);
  CHECK(new_pod("e") == " 0");
  cluster.json("POST", classes, 201, priority_class("three", "true"));
  CHECK(new_pod("f") == "three 7");
}
