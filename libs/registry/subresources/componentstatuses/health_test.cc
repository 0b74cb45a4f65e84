// The health of the daemons follows their Leases.
#include <catch2/catch.hpp>

#include <string>

#include "libs/common/base/clock.h"
#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

const std::string kStatuses = "/api/v1/componentstatuses";

json::Value health_of(Cluster& cluster, const std::string& name) {
  return cluster.json("GET", kStatuses + "/" + name, 200).find("conditions")->as_array().front();
}

}  // namespace

TEST_CASE("a daemon is healthy while it renews its Lease") {
  struct Row {
    std::string holder;
    std::int64_t age_s;
    std::string error;
  };
  const Row row =
      GENERATE(Row{"a", 0, ""}, Row{"a", 601, "was last renewed at"}, Row{"", 0, "no scheduler holds"});
  Cluster cluster;
  CHECK_THAT(health_of(cluster, "scheduler").get_string("error"), Catch::Contains("does not exist"));
  cluster.json(
      "POST", "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases", 201,
      R"({"metadata":{"name":"kube-scheduler"},"spec":{"leaseDurationSeconds":600,"holderIdentity":")" +
          row.holder + R"(","renewTime":")" +
          format_rfc3339_micro(system_clock().unix_ms() - 1000 * row.age_s) + "\"}}");
  const json::Value health = health_of(cluster, "scheduler");
  CHECK(health.get_string("status") == (row.error.empty() ? "True" : "False"));
  CHECK_THAT(health.get_string("error"), Catch::Contains(row.error));
  CHECK(health_of(cluster, "controller-manager").get_string("status") == "False");
}

TEST_CASE("ComponentStatuses can be listed and selected, and not written") {
  Cluster cluster;
  const auto listed = [&](const std::string& query) {
    return cluster.json("GET", kStatuses + query, 200).find("items")->as_array().size();
  };
  CHECK(listed("") == 3);
  CHECK(listed("?fieldSelector=metadata.name%3Detcd-0") == 1);
  CHECK(listed("?labelSelector=a") == 0);
  CHECK(health_of(cluster, "etcd-0").get_string("message") == "ok");
  cluster.json("GET", kStatuses + "?fieldSelector=a%3Db", 400);
  cluster.json("GET", kStatuses + "/other", 404);
  cluster.json("GET", kStatuses + "?watch=1", 405);
  cluster.json("DELETE", kStatuses + "/etcd-0", 405);
}
