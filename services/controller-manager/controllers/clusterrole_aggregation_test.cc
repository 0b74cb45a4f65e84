#include "services/controller-manager/test_cluster.h"

namespace coxswain::controllers {
namespace {

TEST_CASE("a ClusterRole aggregates the rules of the selected ClusterRoles") {
  TestCluster cluster;
  const std::string roles = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
  const auto has = [&](const std::string& role, const std::string& resource) {
    return cluster.api.send("GET", roles + "/" + role)->body().contains("\"" + resource + "\"");
  };
  cluster.run("clusterrole_aggregation");
  CHECK(eventually(
      [&] { return has("view", "pods/log") && has("edit", "pods/exec") && has("admin", "rolebindings"); }));
  CHECK(eventually([&] { return has("admin", "pods/log"); }));
  CHECK_FALSE(has("view", "secrets"));

  cluster.api.json(
      "POST", roles, 201,
      R"({"metadata":{"name":"boats-view","labels":{"rbac.authorization.k8s.io/aggregate-to-view":)"
      R"("true"}},"rules":[{"verbs":["get"],"apiGroups":["example.com"],"resources":["boats"]}]})");
  CHECK(eventually([&] { return has("admin", "boats"); }));
  cluster.api.json("DELETE", roles + "/boats-view", 200);
  CHECK(eventually([&] { return !has("admin", "boats") && !has("view", "boats"); }));
}

TEST_CASE("a ClusterRole collects thousands of rules, and each of them once") {
  TestCluster cluster;
  const std::string roles = "/apis/rbac.authorization.k8s.io/v1/clusterroles";
  constexpr int kRules = 5'000;
  std::string rules;
  for (int i = 0; i < kRules; ++i)
    rules += (i == 0 ? "" : ",") +
             std::string(R"({"verbs":["get"],"apiGroups":["example.com"],"resources":["r)") +
             std::to_string(i) + R"("]})";
  for (const char* name : {"a", "b"})
    cluster.api.json("POST", roles, 201,
                     std::string(R"({"metadata":{"name":")") + name +
                         R"(","labels":{"to":"all"}},"rules":[)" + rules + "]}");
  cluster.api.json("POST", roles, 201,
                   R"({"metadata":{"name":"c","labels":{"to":"all"}},"rules":)"
                   R"([{"resources":["r7"],"apiGroups":["example.com"],"verbs":["get"]}]})");
  cluster.api.json("POST", roles, 201,
                   R"({"metadata":{"name":"all"},"aggregationRule":)"
                   R"({"clusterRoleSelectors":[{"matchLabels":{"to":"all"}}]},"rules":[]})");
  cluster.run("clusterrole_aggregation");
  const auto collected = [&] {
    const json::Value role = cluster.api.json("GET", roles + "/all", 200);
    const json::Value* found = role.find("rules");
    return found == nullptr || !found->is_array() ? 0 : static_cast<int>(found->as_array().size());
  };
  CHECK(eventually([&] { return collected() != 0; }));
  CHECK(collected() == kRules);
}

}  // namespace
}  // namespace coxswain::controllers
