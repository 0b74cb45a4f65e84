#include "cli/log_sources.h"

#include <catch2/catch.hpp>

using namespace coxswain;

namespace {
json::Value doc(const std::string& text) {
  auto parsed = json::parse(text);
  REQUIRE(parsed.ok());
  return *parsed;
}
}  // namespace

TEST_CASE("workloads name their pods by selector") {
  const auto selector = [](const char* spec) {
    return cli::pod_selector_of(doc(R"({"spec":)" + std::string(spec) + "}"));
  };
  CHECK(*selector(R"({"selector":{"matchLabels":{"app":"web","tier":"a"}}})") == "app=web,tier=a");
  CHECK(*selector(R"({"selector":{"app":"web"}})") == "app=web");
  CHECK(*selector(R"({"selector":{"matchLabels":{"a":"b"},"matchExpressions":[
      {"key":"x","operator":"In","values":["1","2"]},{"key":"y","operator":"NotIn","values":["3"]},
      {"key":"z","operator":"Exists"},{"key":"q","operator":"DoesNotExist"}]}})") ==
        "a=b,!q,x in (1,2),y notin (3),z");
  // A missing or empty selector must not match all pods of the namespace.
  for (const char* none :
       {"{}", R"({"selector":{}})", R"({"selector":{"matchLabels":{}}})", R"({"selector":null})"}) {
    INFO(none);
    CHECK_FALSE(selector(none).ok());
  }
}

TEST_CASE("the pod that runs and is ready comes first") {
  const auto pod = [](const std::string& name, const std::string& phase, const std::string& ready) {
    return doc(R"({"metadata":{"name":")" + name + R"(","creationTimestamp":"2026-01-01T00:00:00Z"},
      "spec":{"nodeName":"n"},"status":{"phase":")" +
               phase + R"(","conditions":[{"type":"Ready","status":")" + ready + R"("}]}})");
  };
  std::vector<json::Value> pods = {pod("a", "Pending", "False"), pod("b", "Running", "False"),
                                   pod("d", "Running", "True"), pod("c", "Running", "True")};
  cli::sort_best_first(pods);
  CHECK(pods[0].get_string_path({"metadata", "name"}) == "c");
  pods[0]["metadata"].set("deletionTimestamp", "2026-01-02T00:00:00Z");
  cli::sort_best_first(pods);
  CHECK(pods[0].get_string_path({"metadata", "name"}) == "d");
}

TEST_CASE("containers of a pod") {
  json::Value pod = doc(R"({"metadata":{"name":"p"},"spec":{"initContainers":[{"name":"i"}],
      "containers":[{"name":"a"},{"name":"b"}]}})");
  CHECK(cli::choose_containers(pod, "", true)->names == std::vector<std::string>{"i", "a", "b"});
  CHECK(cli::choose_containers(pod, "b", false)->names == std::vector<std::string>{"b"});
  CHECK(cli::choose_containers(pod, "x", false).error().message ==
        "container x is not valid for pod p out of: a, b, i (init)");
  const auto first = *cli::choose_containers(pod, "", false);
  CHECK(first.names == std::vector<std::string>{"a"});
  CHECK(first.notice == "Defaulted container \"a\" out of: a, b, i (init)\n");
  pod["metadata"]["annotations"].set("kubectl.kubernetes.io/default-container", "b");
  CHECK(cli::choose_containers(pod, "", false)->names == std::vector<std::string>{"b"});
  CHECK_FALSE(cli::choose_containers(doc("{}"), "", false).ok());
}
