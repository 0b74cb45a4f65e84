#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

struct EphemeralCluster : TestCluster {
  const std::string pods = "/api/v1/namespaces/default/pods",
                    claims = "/api/v1/namespaces/default/persistentvolumeclaims";

  // Returns the uid of the new pod.
  std::string create_pod(int volumes) {
    std::string list;
    for (int i = 0; i < volumes; ++i)
      list += R"(,{"name":"v)" + std::to_string(i) + R"(","ephemeral":{"volumeClaimTemplate":{
        "spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1"}}}}}})";
    return api
        .json("POST", pods, 201,
              R"({"metadata":{"name":"p"},"spec":{"nodeName":"n",
      "containers":[{"name":"c","image":"i"}],"volumes":[)" +
                  list.substr(1) + "]}}")
        .get_string_path({"metadata", "uid"});
  }
  bool shows(const std::string& path, const std::string& text) {
    return eventually([&] { return api.send("GET", path)->body().contains(text); });
  }
};

TEST_CASE("a pod does not keep the ephemeral claim of its predecessor, and gets its own") {
  EphemeralCluster cluster;
  const std::string claim = cluster.claims + "/p-v0";
  cluster.run(TestCluster::kAll);
  REQUIRE(cluster.shows(claim, cluster.create_pod(1)));
  cluster.hold(claim);
  cluster.api.json("DELETE", cluster.pods + "/p?gracePeriodSeconds=0", 200);
  const std::string successor = cluster.create_pod(1);
  cluster.release();
  CHECK(cluster.shows(claim, successor));
}

TEST_CASE("a pod with too many ephemeral volumes gets an event and no claims") {
  EphemeralCluster cluster;
  cluster.create_pod(65);
  cluster.run("ephemeral_volume");
  CHECK(cluster.shows("/api/v1/events", "more than 64 ephemeral volumes"));
  CHECK(cluster.requests("POST " + cluster.claims) == 0);
}

}  // namespace
}  // namespace coxswain::controllers
