#include <catch2/catch.hpp>

#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {

TEST_CASE("a Deployment creates no ReplicaSet that its selector excludes") {
  TestCluster cluster;
  cluster.api.json("POST", "/apis/apps/v1/namespaces/default/deployments", 201,
                   R"({"metadata":{"name":"d"},"spec":{
    "selector":{"matchLabels":{"pod-template-hash":"x"}},"template":{
    "metadata":{"labels":{"pod-template-hash":"x"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}})");
  cluster.run("deployment");
  CHECK(eventually([&] {
    return cluster.api.send("GET", "/api/v1/events")->body().find("must not use the label") !=
           std::string::npos;
  }));
  CHECK(cluster.requests("POST /apis/apps") == 0);
}

}  // namespace coxswain::controllers
