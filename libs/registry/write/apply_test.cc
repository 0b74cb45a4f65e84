// Server-side apply and managers on the write path. The rules themselves are tested in libs/api/apply.
#include "libs/common/base/sleep.h"
#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/test_clock.h"
#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";
const std::string kWeb = "/apis/apps/v1/namespaces/default/deployments/web";
const std::string kApply = "application/apply-patch+yaml";
const std::string kMerge = "application/merge-patch+json";

std::string config_map(const std::string& rest) {
  return "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: m}\n" + rest;
}

std::string deployment(const std::string& more_spec, const std::string& rest = "") {
  return "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {" + more_spec +
         "selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: "
         "c, "
         "image: i, resources: {limits: {cpu: 0.5}}}]}}}\n" +
         rest;
}

std::string managers_of(const json::Value& object) {
  std::vector<std::string> names;
  for (const json::Value& entry : json::list_at_path(object, {"metadata", "managedFields"})) {
    const std::string subresource = entry.get_string("subresource");
    names.push_back(entry.get_string("manager") + (subresource.empty() ? "" : "/" + subresource));
  }
  return join(names, " ");
}

std::string fields_of(const json::Value& object, const std::string& manager) {
  for (const json::Value& entry : json::list_at_path(object, {"metadata", "managedFields"})) {
    if (entry.get_string("manager") == manager) return json::write(*entry.find("fieldsV1"));
  }
  return {};
}

}  // namespace

TEST_CASE("apply: an object is created, and applying the same configuration again writes nothing") {
  TestClock clock;
  Cluster cluster({.clock = &clock});
  const std::string target = kWeb + "?fieldManager=me";
  CHECK(managers_of(cluster.json("PATCH", target + "&dryRun=All", 201, deployment(""), kApply)) == "me");
  cluster.json("GET", kWeb, 404);
  const json::Value made = cluster.json("PATCH", target, 201, deployment(""), kApply);
  CHECK(made.find("spec")->get_int("replicas") == 1);
  clock.advance_ms(5000);
  CHECK(cluster.json("PATCH", target, 200, deployment(""), kApply) == made);
  CHECK(cluster.json("PUT", kWeb, 200, json::write(made)) == made);
  json::Value without = made;
  without["metadata"].erase("managedFields");
  CHECK(cluster.json("PUT", kWeb, 200, json::write(without)) == made);
  // A second owner of the same values changes the object, but not its generation.
  const json::Value shared =
      cluster.json("PATCH", kWeb + "?fieldManager=you", 200,
                   "{apiVersion: apps/v1, kind: Deployment, spec: {replicas: 1}}", kApply);
  CHECK(managers_of(shared) == "you me");
  CHECK(shared.find("metadata")->get_int("generation") == 1);
}

TEST_CASE("apply: status and scale have managers of their own") {
  Cluster cluster;
  const std::string both = deployment("replicas: 2, ", "status: {replicas: 3}");
  CHECK(!fields_of(cluster.json("PATCH", kWeb + "?fieldManager=me", 201, both, kApply), "me")
             .contains("f:status"));
  json::Value web = cluster.json("PATCH", kWeb + "/status?fieldManager=controller", 200,
                                 deployment("replicas: 9, ", "status: {replicas: 4}"), kApply);
  CHECK(fields_of(web, "controller") == R"({"f:status":{"f:replicas":{}}})");
  CHECK(web.find("spec")->get_int("replicas") == 2);

  const std::string scale =
      "{apiVersion: autoscaling/v1, kind: Scale, metadata: {name: web}, spec: {replicas: 5}}";
  cluster.json("PATCH", kWeb + "/scale?fieldManager=scaler", 409, scale, kApply);
  cluster.json("PATCH", kWeb + "/scale?fieldManager=scaler&force=true", 200, scale, kApply);
  const json::Value refused = cluster.json("PATCH", kWeb + "?fieldManager=me", 409, both, kApply);
  CHECK(json::write(*refused.find("details")) ==
        R"({"causes":[{"reason":"FieldManagerConflict","message":"conflict with \"scaler\" with subresource )"
        R"(\"scale\"","field":".spec.replicas"}]})");
  web = cluster.json("PATCH", kWeb + "?fieldManager=me", 200, deployment(""), kApply);
  CHECK(web.find("spec")->get_int("replicas") == 5);
  CHECK(web.find("status")->get_int("replicas") == 4);
}

TEST_CASE("apply: invalid requests are refused") {
  struct Row {
    std::string query, body;
    int code;
    std::string message;
  };
  const std::string me = "?fieldManager=me";
  const Row rows[] = {
      {"", config_map(""), 422, "fieldManager: Required value: is required for apply patch"},
      {"?fieldManager=a%01", config_map(""), 422, "invalid character U+0001 (at position 1)"},
      {"?fieldManager=" + std::string(129, 'a'), config_map(""), 422, "Too long"},
      {me, "a: [", 400, "error decoding YAML"},
      {me, "{}", 400, "invalid object type: /, Kind="},
      {me, config_map("size: 1"), 500, "(/m; /v1, Kind=ConfigMap): .size: field not declared in schema"},
      {me + "&fieldValidation=Strict", config_map("data:\n  a: x\n  a: z"), 400,
       R"(line 6: key "a" already set in map)"},
      {me, "{apiVersion: v1, kind: ConfigMap, metadata: {name: m, managedFields: []}}", 400, "must be nil"},
      {me, "{apiVersion: v1, kind: ConfigMap, metadata: {name: other}}", 400,
       "does not match the name on the URL"},
      {me, "{apiVersion: v1, kind: ConfigMap}", 400, "name must be provided"},
      {me, "{apiVersion: v1, kind: ConfigMap, metadata: {name: m, uid: u}}", 409, "uid mismatch"},
      {me, config_map("data: {'a b': c}"), 422, "data[a b]"},
  };
  Cluster cluster;
  const store::Revision before = cluster.store->revision();
  for (const Row& row : rows) {
    CHECK_THAT(
        cluster.json("PATCH", kMaps + "/m" + row.query, row.code, row.body, kApply).get_string("message"),
        Catch::Contains(row.message));
  }
  cluster.json("PATCH", kMaps + "/m?force=true", 422, "{}", kMerge);
  cluster.json("PATCH", kWeb + "/status" + me, 404, deployment(""), kApply);
  CHECK(cluster.store->revision() == before);
}

TEST_CASE("apply: creating an object requires the create permission") {
  Cluster cluster;
  const std::string rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/";
  cluster.json(
      "POST", rbac + "roles", 201,
      R"({"metadata":{"name":"r"},"rules":[{"apiGroups":[""],"resources":["configmaps"],"verbs":["patch"]}]})");
  cluster.json(
      "POST", rbac + "rolebindings", 201,
      R"({"metadata":{"name":"r"},"roleRef":{"kind":"Role","name":"r"},"subjects":[{"kind":"User","name":"jane"}]})");
  const auto apply = [&] {
    return cluster.send("PATCH", kMaps + "/m?fieldManager=j", config_map(""), kApply,
                        {{"Impersonate-User", "jane"}});
  };
  // A change of roles takes effect a moment later.
  for (int i = 0; i < 6'000 && apply()->body().contains("cannot patch"); ++i) sleep_for_ms(10, {});
  CHECK_THAT(apply()->body(), Catch::Contains("cannot create resource"));
  cluster.json("POST", kMaps, 201, R"({"metadata":{"name":"m"}})");
  CHECK(apply()->status() == 200);
}

TEST_CASE("managers: updates are tracked, and a client can replace or reset the list") {
  Cluster cluster;
  const std::string map = kMaps + "/m";
  cluster.send("POST", kMaps, R"({"metadata":{"name":"m","labels":{"a":"b"}},"data":{"a":"1"}})",
               "application/json", {{"User-Agent", "a \"tool\"\xff/1.0"}});
  CHECK(managers_of(cluster.json("PATCH", map + "?fieldManager=b", 200, R"({"data":{"b":"1"}})", kMerge)) ==
        "a \"tool\"\xef\xbf\xbd b");
  CHECK(json::list_at(cluster.json("GET", kMaps + "?labelSelector=a%3Db", 200), "items").size() == 1);
  const auto table =
      cluster.send("GET", kMaps, "", "", {{"Accept", "application/json;as=Table;g=meta.k8s.io;v=v1"}});
  CHECK_THAT(table->body(), Catch::Contains("labels") && !Catch::Contains("managedFields"));

  CHECK(managers_of(cluster.json("PATCH", map, 200, R"([{"op":"remove","path":"/metadata/managedFields/0"}])",
                                 "application/json-patch+json")) == "b");
  CHECK(managers_of(cluster.json("PATCH", map, 200, R"({"metadata":{"managedFields":[{"manager":"x"}]}})",
                                 kMerge)) == "b");
  CHECK(
      managers_of(cluster.json("PATCH", map, 200, R"({"metadata":{"managedFields":[{}]}})", kMerge)).empty());
  CHECK(managers_of(cluster.json("PATCH", map, 200, R"({"data":{"c":"1"}})", kMerge)).empty());
}

TEST_CASE("managers: managedFields that make an object too large are dropped, except in an apply") {
  Cluster cluster;
  std::string keys = "\"a\":\"\"";
  for (int i = 0; i < 12'000; ++i)
    keys += ",\"" + std::string(55, 'k') + std::to_string(10'000 + i) + "\":\"\"";
  const std::string body =
      R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"m"},"data":{)" + keys + "}}";
  cluster.json("PATCH", kMaps + "/m?fieldManager=me", 413, body, kApply);
  CHECK(managers_of(cluster.json("POST", kMaps, 201, body)).empty());
}

}  // namespace coxswain::registry
