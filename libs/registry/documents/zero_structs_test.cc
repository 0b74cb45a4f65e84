#include "libs/registry/documents/zero_structs.h"

#include <catch2/catch.hpp>

namespace coxswain::registry {
namespace {

json::Value filled(std::string_view kind_group, std::string_view kind, std::string_view text) {
  const api::schema::Resource* resource = api::schema::find_kind(kind_group, "v1", kind);
  REQUIRE(resource != nullptr);
  json::Value object = *json::parse(text);
  add_zero_structs(*resource->type, object);
  json::Value again = object;
  add_zero_structs(*resource->type, again);
  CHECK(again == object);
  return object;
}

TEST_CASE("structs that Kubernetes holds by value are always there") {
  struct Row {
    const char* group;
    const char* kind;
    const char* before;
    const char* after;
  };
  const Row rows[] = {
      {"", "Service", R"({"metadata":{"name":"a"}})",
       R"({"metadata":{"name":"a"},"spec":{},"status":{"loadBalancer":{}}})"},
      {"", "Pod",
       R"({"metadata":{},"spec":{"containers":[{"name":"c"}]},
           "status":{"containerStatuses":[{"name":"c","state":{"running":{}}}]}})",
       R"({"metadata":{},"spec":{"containers":[{"name":"c","resources":{}}]},
           "status":{"containerStatuses":[{"name":"c","state":{"running":{}},"lastState":{},
                                          "ready":false,"restartCount":0,"image":"","imageID":""}]}})"},
      {"apps", "Deployment", R"({"metadata":{},"spec":{"template":{"spec":{"containers":[]}}}})",
       R"({"metadata":{},"spec":{"strategy":{},"template":{"metadata":{},"spec":{"containers":[]}}},
           "status":{}})"},
      {"", "ConfigMap", R"({"metadata":{},"data":{"a":"b"}})", R"({"metadata":{},"data":{"a":"b"}})"},
      // Existing values are kept.
      {"", "Service", R"({"metadata":{},"spec":{"ports":[{"port":1}]},"status":{"loadBalancer":7}})",
       R"({"metadata":{},"spec":{"ports":[{"port":1}]},"status":{"loadBalancer":7}})"},
  };
  for (const Row& row : rows) {
    INFO(row.kind << " " << row.before);
    const json::Value after = filled(row.group, row.kind, row.before);
    CHECK(after == *json::parse(row.after));
  }
}

TEST_CASE("an added struct has its required scalars") {
  const json::Value node = filled("", "Node", R"({"metadata":{}})");
  const json::Value* info = node.find_path({"status", "nodeInfo"});
  REQUIRE(info != nullptr);
  CHECK(info->get_string("machineID", "absent").empty());
  const json::Value* endpoint = node.find_path({"status", "daemonEndpoints", "kubeletEndpoint"});
  REQUIRE(endpoint != nullptr);
  CHECK(endpoint->get_int("Port", -1) == 0);
}

TEST_CASE("zero values that a Go client omits or adds are ignored") {
  const api::schema::Type& type = *api::schema::find_type("io.k8s.api.core.v1.PodSpec");
  struct Row {
    const char* before;
    const char* after;
    bool is_same = true;
  };
  const Row rows[] = {
      {R"({"hostNetwork":false,"nodeSelector":{},"priority":0,"hostname":"","tolerations":[]})",
       R"({"priority":0})"},
      {R"({"containers":[{"name":"c","args":[],"env":[{"name":"A","value":""}],"resources":{"limits":{}}}]})",
       R"({"containers":[{"name":"c","env":[{"name":"A"}]}]})"},
      {R"({"containers":[{"env":[{"name":"A","valueFrom":{"resourceFieldRef":{"resource":"r","divisor":"0"}}}]}]})",
       R"({"containers":[{"env":[{"name":"A","valueFrom":{"resourceFieldRef":{"resource":"r"}}}]}]})"},
      {R"({"containers":[{"image":"a"}]})", R"({"containers":[{"image":"b"}]})"},
      // For these fields, an absent value differs from the zero value.
      {R"({"priority":0})", "{}", false},
      {R"({"enableServiceLinks":false})", "{}", false},
      {R"({"containers":[{"securityContext":{"allowPrivilegeEscalation":false}}]})",
       R"({"containers":[{"securityContext":{}}]})", false},
      {R"({"volumes":[{"name":"v","emptyDir":{}}]})", R"({"volumes":[{"name":"v"}]})", false},
      {R"({"nodeSelector":{"a":""}})", R"({"nodeSelector":{}})", false},
      {R"({"overhead":{"cpu":"0"}})", "{}", false},
      {R"({"hostNetwork":false})", R"({"hostNetwork":true})", false},
      {R"({"containers":[{"resources":{"limits":{"cpu":"1"}}}]})", R"({"containers":[{}]})", false},
      {R"({"containers":[{},{}]})", R"({"containers":[{}]})", false},
      {R"({"containers":7})", R"({"containers":[{}]})", false},
      {R"({"unknown":""})", "{}", false},
  };
  const IgnoredField is_image = [](const auto&, const auto& field) { return field.name == "image"; };
  for (const Row& row : rows) {
    INFO(row.before);
    const json::Value before = *json::parse(row.before), after = *json::parse(row.after);
    CHECK(same_but_for_zero_values(type, before, after, is_image) == row.is_same);
    CHECK(same_but_for_zero_values(type, after, before, is_image) == row.is_same);
  }
}

}  // namespace
}  // namespace coxswain::registry
