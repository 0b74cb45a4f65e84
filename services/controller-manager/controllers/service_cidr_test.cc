#include "libs/common/base/sleep.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("a deleted ServiceCIDR stays until its last Service is gone") {
  TestCluster cluster;
  const std::string cidrs = "/apis/networking.k8s.io/v1/servicecidrs",
                    services = "/api/v1/namespaces/default/services";
  const auto shows = [&](const std::string& name, const char* text) {
    return eventually([&] { return json::write(cluster.api.json("GET", cidrs + name, 200)).contains(text); });
  };
  cluster.api.json("POST", cidrs, 201, R"({"metadata":{"name":"used"},"spec":{"cidrs":["10.7.0.0/24"]}})");
  cluster.api.json("POST", cidrs, 201, R"({"metadata":{"name":"v6"},"spec":{"cidrs":["fd00::/112"]}})");
  cluster.api.json("POST", services, 201,
                   R"({"metadata":{"name":"a"},"spec":{"clusterIP":"10.7.0.5","ports":[{"port":1}]}})");
  cluster.run("service_cidr");
  REQUIRE(shows("/used", "CIDR is ready"));
  CHECK(shows("/v6", "Unsupported"));
  cluster.api.json("DELETE", cidrs + "/used", 200);
  CHECK(shows("/used", "Terminating"));
  cluster.api.json("POST", services, 422,
                   R"({"metadata":{"name":"b"},"spec":{"clusterIP":"10.7.0.6","ports":[{"port":1}]}})");
  sleep_for_ms(11'000, {});  // an unused range would be gone after this time
  cluster.api.json("GET", cidrs + "/used", 200);
  cluster.api.json("DELETE", services + "/a", 200);
  const auto is_gone = [&] {
    return cluster.api.json("GET", cidrs, 200).find("items")->as_array().size() == 2;
  };
  CHECK(eventually(is_gone));
}

}  // namespace
}  // namespace coxswain::controllers
