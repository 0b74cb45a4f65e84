// All controllers together, as the process runs them.
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

std::size_t count(TestCluster& cluster, const std::string& collection) {
  return cluster.api.json("GET", collection, 200).find("items")->as_array().size();
}

TEST_CASE("the Deployment, endpoints, node IPAM and namespace controllers work together") {
  TestCluster cluster;
  cluster.run(TestCluster::kAll);
  const std::string shop = "/api/v1/namespaces/shop";
  const std::string apps = "/apis/apps/v1/namespaces/shop";
  cluster.api.json("POST", "/api/v1/nodes", 201, R"({"metadata":{"name":"n"}})");
  cluster.api.json("POST", "/api/v1/namespaces", 201, R"({"metadata":{"name":"shop"}})");
  cluster.api.json("POST", shop + "/services", 201,
                   R"({"metadata":{"name":"web"},"spec":{"selector":{"a":"b"},"ports":[{"port":80}]}})");
  cluster.api.json("POST", apps + "/deployments", 201, R"({"metadata":{"name":"web"},"spec":{"replicas":3,
    "selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}},
    "spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  CHECK(eventually([&] { return count(cluster, shop + "/pods") == 3; }));
  CHECK(count(cluster, apps + "/replicasets") == 1);
  CHECK(eventually([&] { return count(cluster, shop + "/endpoints") == 1; }));
  CHECK(eventually([&] { return count(cluster, shop + "/serviceaccounts") == 1; }));
  CHECK(eventually([&] {
    return cluster.api.json("GET", "/api/v1/nodes/n", 200).get_string_path({"spec", "podCIDR"}) ==
           "10.244.0.0/24";
  }));
  // A pod that is gone is replaced.
  const json::Value pods = cluster.api.json("GET", shop + "/pods", 200);
  const std::string gone = pods.find("items")->as_array().front().get_string_path({"metadata", "name"});
  cluster.api.send("DELETE", shop + "/pods/" + gone);
  CHECK(eventually([&] {
    return cluster.api.send("GET", shop + "/pods/" + gone)->status() == 404 &&
           count(cluster, shop + "/pods") == 3;
  }));
  cluster.api.send("DELETE", shop);
  CHECK(eventually([&] { return cluster.api.send("GET", shop)->status() == 404; }));
  CHECK(count(cluster, "/api/v1/pods") == 0);
}

}  // namespace
}  // namespace coxswain::controllers
