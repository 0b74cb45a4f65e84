// Manifests often have zero values such as `annotations: {}`, and clients written in Go leave them out.
// Earlier releases have stored such values, and other ones that are refused today.
#include "libs/registry/documents/stored_object.h"
#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

const std::string kStatefulSets = "/apis/apps/v1/namespaces/default/statefulsets";
const std::string kSetWithZeros =
    R"({"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"s","annotations":{}},"spec":{)"
    R"("replicas":0,"minReadySeconds":0,"serviceName":"",)"
    R"("selector":{"matchLabels":{"a":""},"matchExpressions":[]},"template":{"metadata":{"labels":{"a":""}},)"
    R"("spec":{"hostNetwork":false,"containers":[{"name":"c","image":"i:1","workingDir":"","env":[]}]}}}})";
const std::string kSetWithoutZeros =
    R"({"apiVersion":"apps/v1","kind":"StatefulSet","metadata":{"name":"s"},"spec":{"replicas":0,)"
    R"("selector":{"matchLabels":{"a":""}},"template":{"metadata":{"labels":{"a":""}},)"
    R"("spec":{"containers":[{"name":"c","image":"i:1"}]}}}})";

// Replaces an object behind the api-server's back.
void store_as_earlier_release(Cluster& cluster, const std::string& key, json::Value object) {
  object["metadata"].erase("managedFields");
  object["metadata"].erase("resourceVersion");
  Encoded encoded = encode(object);
  store::Txn txn;
  txn.ops.push_back({store::Op::Type::kPut, key, std::move(encoded.bytes), encoded.splice_at});
  REQUIRE(cluster.store->txn_wait(std::move(txn)).ok());
}

}  // namespace

TEST_CASE("zero values: a write that only adds or removes them changes nothing") {
  Cluster cluster;
  const json::Value made =
      cluster.json("POST", kStatefulSets, 201, GENERATE(as<std::string>(), kSetWithZeros, kSetWithoutZeros));
  CHECK(made.find_path({"spec", "minReadySeconds"}) == nullptr);
  // 0 is kept, because a missing field would default to 1.
  CHECK(made.find("spec")->get_int("replicas", -1) == 0);
  CHECK(made.find("status")->get_int("availableReplicas", -1) == 0);  // Kubernetes always shows it
  for (const std::string& body : {kSetWithZeros, kSetWithoutZeros})
    CHECK(json::write(cluster.json("PUT", kStatefulSets + "/s", 200, body)) == json::write(made));
}

TEST_CASE("zero values: an apply can reset a field with them, and changes nothing when it is repeated") {
  Cluster cluster;
  const auto apply = [&] {
    return cluster.json("PATCH", kStatefulSets + "/s?fieldManager=me&force=true", 200, kSetWithZeros,
                        "application/apply-patch+yaml");
  };
  cluster.json("POST", kStatefulSets, 201, kSetWithoutZeros);
  cluster.json("PATCH", kStatefulSets + "/s", 200, R"({"spec":{"minReadySeconds":5}})",
               "application/merge-patch+json");
  const json::Value applied = apply();
  CHECK(applied.find_path({"spec", "minReadySeconds"}) == nullptr);
  CHECK(json::write(apply()) == json::write(applied));
}

TEST_CASE("zero values: an object that an earlier release stored with them can be updated") {
  Cluster cluster;
  json::Value old = cluster.json("POST", kStatefulSets, 201, kSetWithoutZeros);
  old["spec"]["selector"].set("matchExpressions", json::Value::array());
  old["spec"].erase("serviceName");
  store_as_earlier_release(cluster, "/registry/apps/statefulsets/default/s", old);
  REQUIRE(cluster.json("GET", kStatefulSets + "/s", 200).find_path({"spec", "serviceName"}) == nullptr);
  CHECK(cluster.json("PUT", kStatefulSets + "/s", 200, kSetWithoutZeros)["metadata"].get_int("generation") ==
        1);
}

TEST_CASE("a pod that an earlier release stored with an unrounded quantity can be updated") {
  Cluster cluster;
  const std::string pods = "/api/v1/namespaces/default/pods";
  json::Value old = cluster.json("POST", pods, 201, R"({"metadata":{"name":"p"},"spec":{"containers":[
      {"name":"c","image":"i","resources":{"requests":{"cpu":"1m"}}}]}})");
  old["spec"]["containers"].as_array().front()["resources"]["requests"].set("cpu", "100u");
  store_as_earlier_release(cluster, "/registry/core/pods/default/p", old);
  json::Value pod = cluster.json("GET", pods + "/p", 200);
  REQUIRE_THAT(json::write(pod), Catch::Contains("100u"));
  pod["metadata"]["labels"].set("a", "b");
  CHECK(cluster.json("PUT", pods + "/p", 200, json::write(pod))["metadata"].get_int("generation") == 1);
}

TEST_CASE("a workload that breaks a newer rule can be updated, but gets no further mistake") {
  Cluster cluster;
  json::Value old = cluster.json("POST", kStatefulSets, 201, kSetWithoutZeros);
  old["spec"]["template"]["spec"].set("os", json::Value::object({{"name", "windows"}}));
  old["spec"]["template"]["spec"].set("hostPID", true);
  store_as_earlier_release(cluster, "/registry/apps/statefulsets/default/s", old);
  const auto patch = [&](int code, const std::string& body) {
    return cluster.json("PATCH", kStatefulSets + "/s", code, body, "application/merge-patch+json");
  };
  patch(200, R"({"spec":{"replicas":2}})");
  const json::Value refusal = patch(422, R"({"spec":{"template":{"spec":{"hostIPC":true}}}})");
  CHECK_THAT(refusal.get_string("message"), Catch::Contains("hostIPC") && !Catch::Contains("hostPID"));
}

TEST_CASE("a stored ambiguous address may stay, but no other one may be added") {
  Cluster cluster;
  json::Value old = cluster.json("POST", kStatefulSets, 201, kSetWithoutZeros);
  old["spec"]["template"]["spec"]["hostAliases"].push_back(json::Value::object({{"ip", "::ffff:1.2.3.4"}}));
  store_as_earlier_release(cluster, "/registry/apps/statefulsets/default/s", old);
  const std::string strategic = "application/strategic-merge-patch+json";
  cluster.json("PATCH", kStatefulSets + "/s", 200, R"({"spec":{"replicas":2}})", strategic);
  cluster.json("PATCH", kStatefulSets + "/s", 422,
               R"({"spec":{"template":{"spec":{"hostAliases":[{"ip":"::ffff:1.2.3.5"}]}}}})", strategic);
}

}  // namespace coxswain::registry
