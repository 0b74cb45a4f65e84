#include "cli/apply_patch.h"

#include <catch2/catch.hpp>

#include "libs/api/openapi/discovery.h"
#include "libs/api/openapi/openapi.h"

using namespace coxswain;

namespace {
json::Value doc(const char* text) {
  auto parsed = json::parse(text);
  REQUIRE(parsed.ok());
  return *parsed;
}

// A kind and its OpenAPI document.
struct Described {
  Described(json::Value openapi, cli::ServedKind kind)
      : document(std::move(openapi)),
        api(document),
        shape(api, api.find(kind)),
        strategic(api.takes_strategic_merge(kind)) {
    REQUIRE(api.find(kind) != nullptr);
  }
  const json::Value document;
  const cli::OpenApi api;
  const cli::Shape shape;
  const bool strategic;
};
cli::ServedKind kind_of(const char* group, const char* kind, const char* plural) {
  cli::ServedKind out;
  out.group = group;
  out.version = "v1";
  out.kind = kind;
  out.plural = plural;
  return out;
}
Described built_in(const char* group, const char* kind, const char* plural) {
  return {api::openapi::openapi_v3(api::openapi::served_resources(), group, "v1"),
          kind_of(group, kind, plural)};
}
}  // namespace

TEST_CASE("three-way patches") {
  struct Row {
    const char* why;
    const char* last;
    const char* wanted;
    const char* live;
    const char* patch;  // "null": nothing to do
  };
  const Row rows[] = {
      {"nothing changed, the server's defaults stay", R"({"spec":{"type":"ClusterIP"}})",
       R"({"spec":{"type":"ClusterIP"}})", R"({"spec":{"type":"ClusterIP","clusterIP":"10.0.0.1"}})", "null"},
      {"a value changed", R"({"spec":{"type":"ClusterIP"}})", R"({"spec":{"type":"NodePort"}})",
       R"({"spec":{"type":"ClusterIP","clusterIP":"10.0.0.1"}})", R"({"spec":{"type":"NodePort"}})"},
      {"a field that was applied is gone now", R"({"spec":{"externalName":"a","type":"X"}})",
       R"({"spec":{"type":"X"}})", R"({"spec":{"externalName":"a","type":"X"}})",
       R"({"spec":{"externalName":null}})"},
      {"a field of others stays", R"({"spec":{}})", R"({"spec":{"type":"X"}})",
       R"({"spec":{"externalName":"a","type":"X"}})", "null"},
      {"keyed lists merge: the node port that the server chose stays",
       R"({"spec":{"ports":[{"port":80,"name":"a"}]}})", R"({"spec":{"ports":[{"port":80,"name":"b"}]}})",
       R"({"spec":{"ports":[{"port":80,"name":"a","nodePort":30001}]}})",
       R"({"spec":{"ports":[{"port":80,"name":"b"}],"$setElementOrder/ports":[{"port":80}]}})"},
      {"an element is added and one removed", R"({"spec":{"ports":[{"port":80}]}})",
       R"({"spec":{"ports":[{"port":81}]}})", R"({"spec":{"ports":[{"port":80,"nodePort":1}]}})",
       R"({"spec":{"ports":[{"port":81},{"port":80,"$patch":"delete"}],"$setElementOrder/ports":[{"port":81}]}})"},
      {"an element is added in front of another one", R"({"spec":{"ports":[{"port":80}]}})",
       R"({"spec":{"ports":[{"port":81},{"port":80}]}})", R"({"spec":{"ports":[{"port":80,"nodePort":1}]}})",
       R"({"spec":{"ports":[{"port":81}],"$setElementOrder/ports":[{"port":81},{"port":80}]}})"},
      {"another order, and an element of others", R"({"spec":{"ports":[{"port":80},{"port":81}]}})",
       R"({"spec":{"ports":[{"port":81},{"port":80}]}})",
       R"({"spec":{"ports":[{"port":80},{"port":9},{"port":81}]}})",
       R"({"spec":{"$setElementOrder/ports":[{"port":81},{"port":80}]}})"},
      {"the same order, and an element of others", R"({"spec":{"ports":[{"port":80},{"port":81}]}})",
       R"({"spec":{"ports":[{"port":80},{"port":81}]}})",
       R"({"spec":{"ports":[{"port":80},{"port":9},{"port":81}]}})", "null"},
      {"nothing changed, and two ports have the same number",
       R"({"spec":{"ports":[{"port":53,"protocol":"UDP"},{"port":53,"protocol":"TCP"}]}})",
       R"({"spec":{"ports":[{"port":53,"protocol":"UDP"},{"port":53,"protocol":"TCP"}]}})",
       R"({"spec":{"ports":[{"port":53,"protocol":"UDP","nodePort":1},{"port":53,"protocol":"TCP"}]}})",
       "null"},
      {"one of two ports with the same number goes",
       R"({"spec":{"ports":[{"port":53,"protocol":"UDP"},{"port":53,"protocol":"TCP"}]}})",
       R"({"spec":{"ports":[{"port":53,"protocol":"TCP"}]}})",
       R"({"spec":{"ports":[{"port":53,"protocol":"UDP"},{"port":53,"protocol":"TCP"}]}})",
       R"({"spec":{"ports":[{"port":53,"protocol":"TCP"},{"$patch":"replace"}]}})"},
      {"maps lose keys that were applied", R"({"spec":{"selector":{"a":"1","b":"2"}}})",
       R"({"spec":{"selector":{"a":"1"}}})", R"({"spec":{"selector":{"a":"1","b":"2","c":"3"}}})",
       R"({"spec":{"selector":{"b":null}}})"},
      {"null in the file takes away what is there", "{}", R"({"spec":{"a":null,"b":null}})",
       R"({"spec":{"a":"1"}})", R"({"spec":{"a":null}})"},
      {"the null that generated manifests have", R"({"metadata":{"creationTimestamp":null}})",
       R"({"metadata":{"creationTimestamp":null}})",
       R"({"metadata":{"creationTimestamp":"2026-01-01T00:00:00Z"}})", "null"},
  };
  const Described service = built_in("", "Service", "services");
  CHECK(service.strategic);
  for (const Row& row : rows) {
    INFO(row.why);
    const json::Value patch =
        cli::three_way_patch(doc(row.last), doc(row.wanted), doc(row.live), service.shape);
    INFO(json::write(patch));
    CHECK((patch == doc(row.patch)));
  }
}

TEST_CASE("a patch deletes the fields that only the old type allows, including server defaults") {
  struct Row {
    const char* last;
    const char* wanted;
    const char* live;
    const char* patch;
  };
  const Row rows[] = {
      {R"({"spec":{}})", R"({"spec":{"strategy":{"type":"Recreate"}}})",
       R"({"spec":{"strategy":{"type":"RollingUpdate","rollingUpdate":{"maxSurge":1}}}})",
       R"({"spec":{"strategy":{"type":"Recreate","$retainKeys":["type"]}}})"},
      {R"({"spec":{"template":{"spec":{"volumes":[{"name":"v"}]}}}})",
       R"({"spec":{"template":{"spec":{"volumes":[{"name":"v","hostPath":{"path":"/"}}]}}}})",
       R"({"spec":{"template":{"spec":{"volumes":[{"name":"v","emptyDir":{}}]}}}})",
       R"({"spec":{"template":{"spec":{"$setElementOrder/volumes":[{"name":"v"}],
           "volumes":[{"name":"v","hostPath":{"path":"/"},"$retainKeys":["name","hostPath"]}]}}}})"},
  };
  const Described deployment = built_in("apps", "Deployment", "deployments");
  for (const Row& row : rows) {
    const json::Value patch =
        cli::three_way_patch(doc(row.last), doc(row.wanted), doc(row.live), deployment.shape);
    INFO(json::write(patch));
    CHECK((patch == doc(row.patch)));
  }
}

TEST_CASE("the last-applied annotation does not contain itself") {
  const json::Value once = cli::with_last_applied(doc(R"({"kind":"X","metadata":{"name":"a"}})"));
  const json::Value twice = cli::with_last_applied(once);
  const std::string text = twice.find_path({"metadata", "annotations", cli::kLastApplied})->as_string();
  CHECK(!text.contains("last-applied"));
  CHECK(text.back() == '\n');
}

TEST_CASE("the last-applied annotation matches kubectl's byte for byte") {
  const json::Value map = cli::with_last_applied(doc(
      R"({"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"m","namespace":"d"},"data":{"b":"<&>\u2028\u001b","a":"é"}})"));
  CHECK(map.find_path({"metadata", "annotations", cli::kLastApplied})->as_string() ==
        R"({"apiVersion":"v1","data":{"a":"é","b":"\u003c\u0026\u003e\u2028\u001b"},"kind":"ConfigMap",)"
        R"("metadata":{"annotations":{},"name":"m","namespace":"d"}})"
        "\n");
}

TEST_CASE("apply: changes made since the file was read are not lost") {
  const auto patch = [](const char* file, const char* live) {
    return cli::apply_patch(doc(file), doc(live), {});
  };
  const auto version = [](const json::Value& made) {
    return made.get_string_path({"metadata", "resourceVersion"});
  };
  const char* live = R"({"metadata":{"name":"m","resourceVersion":"7"},"data":{"a":"2"}})";
  CHECK(version(patch(R"({"metadata":{"name":"m"},"data":{"a":"1"}})", live)) == "7");
  CHECK(version(patch(R"({"metadata":{"name":"m","resourceVersion":"5"},"data":{"a":"1"}})", live)) == "5");
  CHECK(version(patch(R"({"metadata":{"name":"m","resourceVersion":"5"},"data":{"a":"2"}})", live)) == "5");
}

TEST_CASE("apply after another tool changes nothing") {
  const json::Value file = doc(R"({"metadata":{"name":"m"},"data":{"b":"2","a":"1"}})");
  json::Value live = doc(R"({"metadata":{"name":"m","resourceVersion":"7"},"data":{"a":"1","b":"2"}})");
  live["metadata"]["annotations"].set(
      cli::kLastApplied, R"( {"metadata":{"annotations":{},"name":"m"}, "data":{"b":"2","a":"1"}})");
  CHECK(cli::apply_patch(file, live, {}).is_null());
}

TEST_CASE("a kind that only the server knows is merged according to its OpenAPI schema") {
  const char* document = R"({
    "paths":{"/apis/kitchen/v1/namespaces/{namespace}/pots/{name}":{"patch":{"requestBody":{"content":{CONTENT:{}}}}}},
    "components":{"schemas":{"Pot":{
      "x-kubernetes-group-version-kind":[{"group":"kitchen","version":"v1","kind":"Pot"}],
      "properties":{"spec":{"type":"object","properties":{
        "lids":{"type":"array","items":{"type":"object","properties":{"size":{"type":"integer"}}},
                "x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"size"}}}}}}}})";
  const auto describe = [&](const std::string& content) {
    std::string text = document;
    text.replace(text.find("CONTENT"), 7, "\"application/" + content + "+json\"");
    return Described(doc(text.c_str()), kind_of("kitchen", "Pot", "pots"));
  };
  CHECK_FALSE(describe("merge-patch").strategic);
  const Described pot = describe("strategic-merge-patch");
  CHECK(pot.strategic);
  const json::Value last = doc(R"({"spec":{"lids":[{"size":1}]}})"),
                    live = doc(R"({"spec":{"lids":[{"size":1},{"size":9}]}})");
  const json::Value wanted = doc(R"({"spec":{"lids":[{"size":2}]}})");
  CHECK(
      cli::three_way_patch(last, wanted, live, pot.shape) ==
      doc(R"({"spec":{"lids":[{"size":2},{"size":1,"$patch":"delete"}],"$setElementOrder/lids":[{"size":2}]}})"));
  CHECK(cli::three_way_patch(last, wanted, live, {}) == wanted);
}
