#include "libs/common/base/clock.h"
#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

const std::string kPods = "/api/v1/namespaces/default/pods";

TEST_CASE("the condition DisruptionTarget of a pod that was not deleted becomes False") {
  TestCluster cluster;
  const std::int64_t now_ms = system_clock().unix_ms();
  struct Row {
    const char* name;
    std::int64_t since_ms;
    const char* reason;
    const char* status;  // the expected status
  };
  const Row rows[] = {
      {"old", now_ms - 121'000, "PreemptionByScheduler", "False"},
      {"new", now_ms, "PreemptionByScheduler", "True"},
      {"kubelet", now_ms - 500'000, "TerminationByKubelet", "True"},
      {"soon", now_ms - 118'000, "EvictionByEvictionAPI", "False"},
  };
  for (const Row& row : rows) {
    cluster.api.json("POST", kPods, 201,
                     R"({"metadata":{"name":")" + std::string(row.name) +
                         R"("},"spec":{"nodeName":"n","containers":[{"name":"c","image":"i"}]}})");
    cluster.api.json("PATCH", kPods + "/" + row.name + "/status", 200,
                     R"({"status":{"conditions":[{"type":"DisruptionTarget","status":"True","reason":")" +
                         std::string(row.reason) + R"(","lastTransitionTime":")" +
                         format_rfc3339(row.since_ms) + R"("}]}})",
                     "application/merge-patch+json");
  }
  cluster.run("stale_disruption");
  const auto status = [&](const char* name) {
    const json::Value pod = cluster.api.json("GET", kPods + "/" + name, 200);
    return pod.find_path({"status", "conditions"})->as_array().at(0).get_string("status");
  };
  CHECK(eventually([&] { return status("soon") == "False"; }));
  for (const Row& row : rows) {
    INFO(row.name);
    CHECK(status(row.name) == row.status);
  }
}

}  // namespace
}  // namespace coxswain::controllers
