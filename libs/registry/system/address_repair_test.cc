#include <catch2/catch.hpp>

#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

const std::string kAddressObjects = "/apis/networking.k8s.io/v1/ipaddresses";

std::string add_service(Cluster& cluster, const std::string& name, int code = 201) {
  return cluster
      .json("POST", "/api/v1/namespaces/default/services", code,
            R"({"metadata":{"name":")" + name + R"("},"spec":{"ports":[{"port":1}]}})")
      .get_string_path({"spec", "clusterIP"});
}

TEST_CASE("a ServiceCIDR adds addresses to a full range") {
  Options options;
  options.settings.service_cluster_ip_range = "10.96.0.0/30";
  Cluster cluster(options);
  CHECK(add_service(cluster, "a") == "10.96.0.2");
  add_service(cluster, "b", 422);
  cluster.json("POST", "/apis/networking.k8s.io/v1/servicecidrs", 201,
               R"({"metadata":{"name":"more"},"spec":{"cidrs":["10.7.0.0/30"]}})");
  cluster.json("POST", kAddressObjects, 201,
               R"({"metadata":{"name":"10.7.0.1"},"spec":{"parentRef":{"resource":"gateways","name":"g"}}})");
  CHECK(add_service(cluster, "b") == "10.7.0.2");
  add_service(cluster, "c", 422);
  cluster.json("DELETE", "/api/v1/namespaces/default/services/b", 200);
  cluster.json("GET", kAddressObjects + "/10.7.0.2", 404);
  CHECK(add_service(cluster, "c") == "10.7.0.2");
}

TEST_CASE("missing and wrong IPAddresses of Services are repaired, and those of pods are kept") {
  Cluster cluster;
  const auto forge = [&](const std::string& ip, const std::string& resource) {
    cluster.json(
        "POST", kAddressObjects, 201,
        R"({"metadata":{"name":")" + ip +
            R"(","labels":{"ipaddress.kubernetes.io/managed-by":"ipallocator.k8s.io"}},"spec":{"parentRef":{"resource":")" +
            resource + R"(","name":"x"}}})");
  };
  const auto parent = [&](const std::string& ip) {
    return cluster.json("GET", kAddressObjects + "/" + ip, 200)
        .get_string_path({"spec", "parentRef", "name"});
  };
  const std::string a = add_service(cluster, "a");
  cluster.json("DELETE", kAddressObjects + "/" + a, 200);
  forge("10.96.0.77", "services");
  forge("10.244.0.5", "pods");
  cluster.restart();
  CHECK(parent(a) == "a");
  CHECK(parent("10.96.0.1") == "kubernetes");
  CHECK(parent("10.244.0.5") == "x");
  cluster.json("GET", kAddressObjects + "/10.96.0.77", 404);
}

}  // namespace
}  // namespace coxswain::registry
