#include <algorithm>

#include "libs/common/base/clock.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kMaps = "/api/v1/namespaces/default/configmaps";

std::string map_of(const std::string& name, const std::string& owners) {
  return R"({"metadata":{"name":")" + name + R"(","ownerReferences":[)" + owners + "]}}";
}

std::string owner(const std::string& kind, const std::string& name, const std::string& uid) {
  return R"({"apiVersion":"v1","kind":")" + kind + R"(","name":")" + name + R"(","uid":")" + uid + "\"}";
}

TEST_CASE("an unavailable APIService stops neither garbage collection nor the emptying of a namespace") {
  TestCluster cluster;
  cluster.api.json("POST", "/apis/apiregistration.k8s.io/v1/apiservices", 201,
                   R"({"metadata":{"name":"v1.down.io"},"spec":{"group":"down.io","version":"v1",
                   "groupPriorityMinimum":1,"versionPriority":1,"service":{"namespace":"a","name":"b"}}})");
  const auto shows = [&](const std::string& path, const char* text) {
    return eventually([&] { return cluster.api.send("GET", path)->body().contains(text); });
  };
  REQUIRE(shows("/apis", "down.io"));
  const std::string ns = "/api/v1/namespaces/n";
  cluster.api.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"n"}})");
  cluster.api.json("POST", ns + "/configmaps", 201, map_of("m", owner("Pod", "gone", "1")));
  SECTION("garbage") { cluster.run("garbage_collector"); }
  SECTION("a namespace") {
    cluster.api.json("DELETE", ns, 200);
    cluster.run("namespace");
    CHECK(shows(ns, "DiscoveryFailed"));
  }
  CHECK(shows(ns + "/configmaps/m", "NotFound"));
  cluster.api.json("GET", ns, 200);
}

TEST_CASE("a cluster-scoped object with a namespaced owner is not collected") {
  TestCluster cluster;
  const std::string role = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
  cluster.api.json("POST", role, 201,
                   map_of("r", owner("ConfigMap", "m", "1") + "," + owner("Node", "gone", "2")));
  cluster.run("garbage_collector");
  // The removal of the other owner shows that the collector has looked at the object.
  CHECK(eventually([&] { return !cluster.api.send("GET", role + "/r")->body().contains("gone"); }));
  cluster.api.json("GET", role + "/r", 200);
}

TEST_CASE("objects with thousands of owners do not hold up the collection of others") {
  TestCluster cluster;
  const auto exists = [&](const std::string& name) {
    return cluster.api.send("GET", kMaps + "/" + name)->status() == 200;
  };
  cluster.run("garbage_collector");
  const std::string uid =
      cluster.api.json("POST", kMaps, 201, map_of("owner", "")).get_string_path({"metadata", "uid"});
  cluster.api.json("POST", kMaps, 201, map_of("dependent", owner("ConfigMap", "owner", uid)));
  std::string many;
  for (int i = 0; i < 2'000; ++i) {                    // the api-server's limit
    const std::string name = "x" + std::to_string(i);  // each owner costs a request
    many += (i == 0 ? "" : ",") + owner("Pod", name, name);
  }
  const std::vector<std::string> large = {"a", "b"};
  for (const std::string& name : large) cluster.api.json("POST", kMaps, 201, map_of(name, many));
  cluster.api.json("DELETE", kMaps + "/owner", 200);
  CHECK(eventually([&] { return !exists("dependent"); }));
  CHECK(std::count_if(large.begin(), large.end(), exists) >= 1);
}

std::string missing_pods(const std::string& prefix, int count) {
  std::string owners;
  for (int i = 0; i < count; ++i)
    owners += (i == 0 ? "" : ",") + owner("Pod", prefix + std::to_string(i), prefix + std::to_string(i));
  return owners;
}

TEST_CASE("the garbage collector paces its requests for owners") {
  TestCluster cluster;
  const int owners = GENERATE(4, 900);
  for (int i = 0; i < 900 / owners; ++i) {
    const std::string name = "m" + std::to_string(i);
    cluster.api.json("POST", kMaps, 201, map_of(name, missing_pods(name + "-", owners)));
  }
  const std::int64_t began_ms = system_clock().now_ms();
  cluster.run("garbage_collector");
  CHECK(eventually([&] { return cluster.requests("/pods/m") >= 900; }));
  CHECK(system_clock().now_ms() - began_ms >= (owners == 4 ? 1'900 : 3'900));
  CHECK(eventually([&] { return cluster.api.send("GET", kMaps + "/m0")->status() == 404; }));
}

TEST_CASE("the garbage collector does not ask for missing owners again when it retries") {
  TestCluster cluster;
  // These paths are too long for the cache that all objects share.
  cluster.api.json("POST", kMaps, 201, map_of("m", missing_pods(std::string(1'010, 'x'), 5)));
  cluster.api.json("POST", "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", 201,
                   R"({"metadata":{"name":"w"},"webhooks":[{"name":"w.example.com","sideEffects":"None",
                   "admissionReviewVersions":["v1"],"clientConfig":{"service":{"namespace":"a","name":"b"}},
                   "rules":[{"operations":["DELETE"],"apiGroups":[""],"apiVersions":["v1"],
                   "resources":["configmaps"]}]}]})");
  REQUIRE(eventually([&] { return cluster.api.send("DELETE", kMaps + "/m?dryRun=All")->status() >= 500; }));
  cluster.run("garbage_collector");
  CHECK(eventually([&] { return cluster.requests("DELETE ") >= 3; }));
  CHECK(cluster.requests("/pods/x") == 5);
}

TEST_CASE("the garbage collector keeps an object with an owner that it cannot ask for") {
  TestCluster cluster;
  const std::string name = GENERATE(std::string(70'000, 'x'), std::string(".."), std::string("a/b"));
  cluster.api.json("POST", kMaps, 201,
                   map_of("m", owner("Pod", name, "1") + "," + owner("Node", "gone", "2")));
  cluster.run("garbage_collector");
  REQUIRE(eventually([&] { return cluster.requests("/pods/") + cluster.requests("PATCH ") > 0; }));
  cluster.stop();
  CHECK(cluster.requests("/pods/") == 0);
  cluster.api.json("GET", kMaps + "/m", 200);
}

// A user can name a large object as the owner of thousands of small ones.
TEST_CASE("the garbage collector reads an owner once, and only its metadata") {
  TestCluster cluster;
  constexpr std::size_t kData = 1'000'000;
  std::string labels;
  for (int i = 0; i < 2'000; ++i)
    labels += (i == 0 ? "\"l" : ",\"l") + std::to_string(i) + R"(":")" + std::string(60, 'v') + "\"";
  cluster.api.json("POST", kMaps, 201,
                   R"({"metadata":{"name":"large","labels":{)" + labels + R"(}},"data":{"a":")" +
                       std::string(kData, 'x') + "\"}}");
  const auto small = [](int i) { return "small" + std::to_string(i); };
  constexpr int kSmall = 100;
  for (int i = 0; i < kSmall; ++i)
    cluster.api.json("POST", kMaps, 201, map_of(small(i), owner("ConfigMap", "large", small(i))));
  cluster.run("garbage_collector");
  CHECK(eventually([&] {
    for (int i = 0; i < kSmall; ++i) {
      if (cluster.api.send("GET", kMaps + "/" + small(i))->status() != 404) return false;
    }
    return true;
  }));
  CHECK(cluster.answered_bytes() < kData);
  CHECK(cluster.api.send("GET", kMaps + "/large")->status() == 200);
}

TEST_CASE("a namespace with very many objects to collect does not hold up others") {
  TestCluster cluster;
  constexpr int kMany = 500;
  cluster.api.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"a"}})");
  const std::string many = "/api/v1/namespaces/a/configmaps";
  const std::string lost = owner("ConfigMap", "lost", "lost");
  for (int i = 0; i < kMany; ++i) cluster.api.json("POST", many, 201, map_of("m" + std::to_string(i), lost));
  cluster.api.json("POST", kMaps, 201, map_of("one", lost));
  const auto left = [&] { return cluster.api.json("GET", many, 200).find("items")->as_array().size(); };
  cluster.run("garbage_collector");
  CHECK(eventually([&] { return cluster.api.send("GET", kMaps + "/one")->status() == 404; }));
  CHECK(left() > kMany / 2);
  CHECK(eventually([&] { return left() == 0; }));
}

const std::string kDefinitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

std::string shirt_versions(bool serves_v2) {
  const std::string schema = R"("schema":{"openAPIV3Schema":{"type":"object"}})";
  return R"([{"name":"v1","served":true,"storage":true,)" + schema +
         R"(},{"name":"v2","storage":false,"served":)" + (serves_v2 ? "true," : "false,") + schema + "}]";
}

TEST_CASE("the garbage collector follows kinds that come, change their version and go") {
  TestCluster cluster;
  const auto exists = [&](const std::string& path) { return cluster.api.send("GET", path)->status() == 200; };
  const auto add_dependent = [&](const std::string& name, const std::string& uid) {
    cluster.api.json("POST", kMaps, 201,
                     map_of(name, R"({"apiVersion":"example.com/v1","kind":"Shirt","name":")" + name +
                                      R"(","uid":")" + uid + "\"}"));
  };
  const std::string shirts = "/apis/example.com/v1/namespaces/default/shirts";
  cluster.run("garbage_collector");
  add_dependent("early", "never");
  cluster.api.json(
      "POST", kDefinitions, 201,
      R"({"metadata":{"name":"shirts.example.com"},"spec":{"group":"example.com","scope":"Namespaced",
                       "names":{"plural":"shirts","kind":"Shirt"},"versions":)" +
          shirt_versions(true) + "}}");
  REQUIRE(eventually([&] { return !exists(kMaps + "/early"); }));

  // The collector still uses v2 when that version is removed. The resulting 404 does not mean that the owner
  // is gone.
  cluster.api.json("PATCH", kDefinitions + "/shirts.example.com", 200,
                   R"({"spec":{"versions":)" + shirt_versions(false) + "}}", "application/merge-patch+json");
  for (const std::string name : {"kept", "deleted"})
    add_dependent(name, cluster.api
                            .json("POST", shirts, 201,
                                  R"({"apiVersion":"example.com/v1","kind":"Shirt","metadata":{"name":")" +
                                      name + "\"}}")
                            .get_string_path({"metadata", "uid"}));
  cluster.api.json("DELETE", shirts + "/deleted?propagationPolicy=Foreground", 200);
  REQUIRE(eventually([&] { return !exists(kMaps + "/deleted") && !exists(shirts + "/deleted"); }));
  CHECK(exists(kMaps + "/kept"));

  // As in Kubernetes, only a watch reports the deletion of a removed kind's objects. So far the collector may
  // only have listed v1, so another deletion proves that its watch has started.
  cluster.api.json("POST", shirts, 201,
                   R"({"apiVersion":"example.com/v1","kind":"Shirt","metadata":{"name":"watched"}})");
  cluster.api.json("DELETE", shirts + "/watched?propagationPolicy=Foreground", 200);
  REQUIRE(eventually([&] { return !exists(shirts + "/watched"); }));
  cluster.api.json("DELETE", kDefinitions + "/shirts.example.com", 200);
  CHECK(eventually([&] { return !exists(kMaps + "/kept"); }));
}

}  // namespace
}  // namespace coxswain::controllers
