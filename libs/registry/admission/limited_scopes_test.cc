// Tests which pods need a ResourceQuota before they may displace the pods of other namespaces.
#include <catch2/catch.hpp>

#include "libs/registry/test_cluster.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

std::string required(const std::string& kind, const std::string& namespaces) {
  return R"("affinity":{")" + kind + R"(":{"requiredDuringSchedulingIgnoredDuringExecution":[{)" +
         namespaces + R"(,"labelSelector":{},"topologyKey":"kubernetes.io/hostname"}]}})";
}

std::string selects_class(const std::string& name, const std::string& by = "In") {
  return R"("scopeSelector":{"matchExpressions":[{"scopeName":"PriorityClass","operator":")" + by +
         R"(","values":[")" + name + R"("]}]})";
}

}  // namespace

TEST_CASE("a namespace with Pod Security needs a quota to displace the pods of others") {
  const std::string critical = R"("priorityClassName":"system-node-critical")";
  const std::string repels_all = required("podAntiAffinity", R"("namespaceSelector":{})");
  const std::string priority = "PriorityClass", affinity = "CrossNamespacePodAffinity";
  struct Case {
    std::string level, spec, quota, missing_scope;
    std::string ns = "default";
  };
  const Case cases[] = {
      {"baseline", critical, "", priority},
      {"baseline", R"("priorityClassName":"system-cluster-critical")", "", priority},
      {"baseline", critical, R"("scopes":[])", priority},
      {"baseline", critical, R"("scopes":["BestEffort"])", priority},
      {"baseline", critical, selects_class("system-cluster-critical"), priority},
      {"baseline", critical, selects_class("system-node-critical"), ""},
      {"baseline", critical, R"("scopes":["PriorityClass"])", priority},
      {"baseline", critical, selects_class("system-node-critical", "NotIn"), priority},
      {"baseline", critical, selects_class("low", "NotIn"), priority},
      {"baseline", critical, "", "", "kube-system"},
      {"privileged", critical, "", ""},
      {"baseline", repels_all, "", affinity},
      {"baseline", required("podAntiAffinity", R"("namespaces":["default","other"])"), "", affinity},
      {"baseline", repels_all + "," + critical, selects_class("system-node-critical"), affinity},
      {"baseline", repels_all, R"("scopes":["CrossNamespacePodAffinity"])", ""},
      {"baseline", required("podAntiAffinity", R"("namespaces":["default"])"), "", ""},
      {"baseline", required("podAffinity", R"("namespaceSelector":{})"), "", ""},
      {"privileged", repels_all, "", ""},
  };
  for (const Case& c : cases) {
    INFO(c.ns << " " << c.level << " " << c.spec << " " << c.quota);
    Cluster cluster;
    const std::string ns = "/api/v1/namespaces/" + c.ns;
    cluster.json("PATCH", ns, 200,
                 R"({"metadata":{"labels":{"pod-security.kubernetes.io/enforce":")" + c.level + R"("}}})",
                 "application/merge-patch+json");
    if (!c.quota.empty())
      cluster.json("POST", ns + "/resourcequotas", 201,
                   R"({"metadata":{"name":"q"},"spec":{"hard":{"pods":"5"},)" + c.quota + "}}");
    const json::Value answer = cluster.json(
        "POST", ns + "/pods", c.missing_scope.empty() ? 201 : 403,
        R"({"metadata":{"name":"p"},"spec":{"containers":[{"name":"c","image":"i"}],)" + c.spec + "}}");
    if (!c.missing_scope.empty())
      CHECK_THAT(answer.get_string("message"), Catch::Contains("{scopeName: " + c.missing_scope));
  }
}
