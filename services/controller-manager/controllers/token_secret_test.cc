#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {

TEST_CASE("a token Secret is filled when its account exists, and is deleted with that account") {
  TestCluster cluster;
  const std::string ns = "/api/v1/namespaces/default/";
  cluster.api.json("POST", ns + "secrets", 201, R"({"type":"kubernetes.io/service-account-token",
    "metadata":{"name":"s","annotations":{"kubernetes.io/service-account.name":"ci"}}})");
  cluster.hold("/secrets?");  // the controllers' startup must not depend on Secrets
  cluster.run("token_secret");
  cluster.release();
  REQUIRE(eventually([&] { return cluster.requests("serviceaccounts/ci") > 0; }));
  cluster.api.json("POST", ns + "serviceaccounts", 201, R"({"metadata":{"name":"ci"}})");
  const auto token = [&] {
    return base64_decode(cluster.api.json("GET", ns + "secrets/s", 200).get_string_path({"data", "token"}))
        .value();
  };
  REQUIRE(eventually([&] { return !token().empty(); }));
  const json::Value review = cluster.api.json("POST", "/apis/authentication.k8s.io/v1/tokenreviews", 201,
                                              R"({"spec":{"token":")" + token() + R"("}})");
  CHECK(review.get_string_path({"status", "user", "username"}) == "system:serviceaccount:default:ci");
  cluster.api.json("DELETE", ns + "serviceaccounts/ci", 200);
  CHECK(eventually([&] { return cluster.api.send("GET", ns + "secrets/s")->status() == 404; }));
}

}  // namespace coxswain::controllers
