#include <catch2/catch.hpp>

#include "libs/common/base/strings.h"
#include "libs/registry/test_cluster.h"

namespace coxswain::registry {
namespace {

TEST_CASE("selectors find all objects of a long list, in pages and while the objects change") {
  Cluster cluster;
  const std::string pods = "/api/v1/namespaces/default/pods";
  for (int i = 1000; i < 1700; ++i) {
    const std::string n = std::to_string(i);
    cluster.json("POST", pods, 201,
                 R"({"metadata":{"name":")" + n + R"(","labels":{"n":")" + n + R"(","k)" +
                     std::to_string(i % 300) + R"(":""}},"spec":{"nodeName":"n)" + n +
                     R"(","containers":[{"name":"c","image":"i"}]}})");
  }
  const auto names = [&](
                         const std::string& query, const std::function<void()>& between_pages = [] {}) {
    std::string all, token;
    do {
      const json::Value page = cluster.json("GET", pods + "?limit=1&" + query + "&continue=" + token, 200);
      for (const json::Value& pod : page.find("items")->as_array())
        all += pod.get_string_path({"metadata", "name"}) + " ";
      token = page.get_string_path({"metadata", "continue"});
      between_pages();
    } while (!token.empty());
    return all;
  };
  CHECK(names("labelSelector=n%3D1") == "");
  CHECK(names("labelSelector=n%20in%20(1000,1350,1699)") == "1000 1350 1699 ");
  CHECK(names("labelSelector=k0") == "1200 1500 ");
  CHECK(names("labelSelector=k0%3D,n!%3D1200,!other") == "1500 ");
  CHECK(names("labelSelector=n%3E1349,n%3C1351") == "1350 ");
  CHECK(names("fieldSelector=spec.nodeName%3Dn1350,status.podIP%3D,metadata.namespace%3Ddefault") == "1350 ");
  const auto others = {"labelSelector=!n", "fieldSelector=status.phase!%3DPending"};
  for (const char* query : others) CHECK(names(query) == "");
  cluster.json("PATCH", pods + "/1333/status", 200,
               R"({"metadata":{"labels":{"n":null}},"status":{"phase":"Failed"}})",
               "application/merge-patch+json");
  for (const char* query : others) CHECK(names(query) == "1333 ");
  CHECK(names("labelSelector=k0,n!%3D,status.phase!%3DPending") == "1200 1500 ");
  const auto move_label = [&] {
    const char* type = "application/merge-patch+json";
    cluster.json("PATCH", pods + "/1500", 200, R"({"metadata":{"labels":{"k0":null}}})", type);
    cluster.json("PATCH", pods + "/1350", 200, R"({"metadata":{"labels":{"k0":""}}})", type);
  };
  CHECK(names("labelSelector=k0", move_label) == "1200 1500 ");  // all pages show the first revision
  CHECK(names("labelSelector=k0") == "1200 1350 ");
}

}  // namespace
}  // namespace coxswain::registry
