#include <string>

#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kShop = "/api/v1/namespaces/shop";

void make_shop(TestCluster& cluster) {
  cluster.api.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"shop"}})");
}

bool exists(TestCluster& cluster, const std::string& path) {
  return cluster.api.send("GET", path)->status() == 200;
}

bool waits_for(TestCluster& cluster, const std::string& resource) {
  return cluster.api.send("GET", kShop)->body().contains(resource + ". has 1 resource");
}

void remove_finalizers(TestCluster& cluster, const std::string& path) {
  cluster.api.json("PATCH", path, 200, R"({"metadata":{"finalizers":null}})", "application/merge-patch+json");
}

TEST_CASE("a namespace that waits for finalizers repeats no request whose answer is known") {
  TestCluster cluster;
  make_shop(cluster);
  const std::string held = R"({"metadata":{"name":"held","finalizers":["x.io/hold"]})";
  cluster.api.json("POST", kShop + "/pods", 201,
                   held + R"(,"spec":{"containers":[{"name":"c","image":"i"}]}})");
  cluster.api.json("POST", kShop + "/configmaps", 201, held + "}");
  const std::string large =
      R"({"metadata":{"generateName":"c"},"data":{"a":")" + std::string(200'000, 'a') + "\"}}";
  for (int i = 0; i < 20; ++i) cluster.api.json("POST", kShop + "/configmaps", 201, large);
  cluster.api.json("DELETE", kShop, 200);
  cluster.run("namespace");

  REQUIRE(eventually([&] { return waits_for(cluster, "pods"); }));
  CHECK(cluster.requests("GET /apis") == 0);  // pods need no discovery
  remove_finalizers(cluster, kShop + "/pods/held");
  REQUIRE(eventually([&] { return waits_for(cluster, "configmaps"); }));
  remove_finalizers(cluster, kShop + "/configmaps/held");
  REQUIRE(eventually([&] { return !exists(cluster, kShop); }));
  CHECK(cluster.requests("GET " + kShop + "/secrets") == 1);
  CHECK(cluster.requests("DELETE " + kShop + "/configmaps") == 1);
  CHECK(cluster.answered_bytes() < 2'000'000);  // the ConfigMaps' data was not fetched
}

TEST_CASE("a new namespace keeps its objects when the informer still shows the deleted one with its name") {
  TestCluster cluster;
  make_shop(cluster);
  cluster.api.json("DELETE", kShop, 200);
  cluster.hold(kShop);
  cluster.run("namespace");
  REQUIRE(eventually([&] { return cluster.requests(kShop) > 0; }));
  json::Value finalized = cluster.api.json("GET", kShop, 200);
  finalized["spec"].erase("finalizers");
  cluster.api.json("PUT", kShop + "/finalize", 200, json::write(finalized));
  make_shop(cluster);
  cluster.api.json("POST", kShop + "/configmaps", 201, R"({"metadata":{"name":"new"}})");
  cluster.stop();
  CHECK(exists(cluster, kShop + "/configmaps/new"));
}

}  // namespace
}  // namespace coxswain::controllers
