#include "libs/registry/authorization/access.h"

#include <catch2/catch.hpp>

#include "libs/registry/authorization/node_access.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("a rule allows only the requests that it matches") {
  struct Row {
    const char* rule;
    Access access;
    bool allowed;
  };
  const Access get_pod{.verb = "get", .resource = "pods", .ns = "shop", .name = "web"};
  const Access log{.verb = "get", .resource = "pods", .subresource = "log", .name = "web"};
  const Access scale{.verb = "get", .group = "apps", .resource = "deployments", .subresource = "scale"};
  for (const Row& row : {
           Row{R"({"verbs":["get"],"apiGroups":[""],"resources":["pods"]})", get_pod, true},
           Row{R"({"verbs":["list"],"apiGroups":[""],"resources":["pods"]})", get_pod, false},
           Row{R"({"verbs":["get"],"apiGroups":["apps"],"resources":["pods"]})", get_pod, false},
           Row{R"({"verbs":["*"],"apiGroups":["*"],"resources":["*"]})", get_pod, true},
           Row{R"({"verbs":["get"],"apiGroups":[""],"resources":["pods"],"resourceNames":["web"]})", get_pod,
               true},
           Row{R"({"verbs":["get"],"apiGroups":[""],"resources":["pods"],"resourceNames":["db"]})", get_pod,
               false},
           Row{R"({"verbs":["get"],"apiGroups":[""],"resources":["pods"]})", log, false},
           Row{R"({"verbs":["get"],"apiGroups":[""],"resources":["pods/log"]})", log, true},
           Row{R"({"verbs":["get"],"apiGroups":[""],"resources":["pods/log"]})", get_pod, false},
           Row{R"({"verbs":["get"],"apiGroups":["apps"],"resources":["*/scale"]})", scale, true},
           Row{R"({"verbs":["get"],"apiGroups":["apps"],"resources":["*/status"]})", scale, false},
           Row{R"({"verbs":["get"],"apiGroups":["apps"],"resources":["s/scale","scale"]})", scale, false},
           Row{R"({"verbs":["get"],"nonResourceURLs":["/healthz/*"]})",
               {.verb = "get", .path = "/healthz/etcd"},
               true},
           Row{R"({"verbs":["get"],"nonResourceURLs":["/healthz"]})",
               {.verb = "get", .path = "/healthz/etcd"},
               false},
           Row{R"({"verbs":["*"],"apiGroups":["*"],"resources":["*"]})",
               {.verb = "get", .path = "/metrics"},
               false},
       }) {
    CAPTURE(row.rule);
    const json::Value role = json::parse(std::string(R"({"rules":[)") + row.rule + "]}").value();
    CHECK(allows(rules_of_role(role).front(), row.access) == row.allowed);
  }
}

TEST_CASE("several rules together can cover another rule") {
  const auto covers = [](const std::vector<PolicyRule>& rules, const PolicyRule& wanted) {
    return find_uncovered(rules, {wanted}) == nullptr;
  };
  const std::vector<PolicyRule> owned = {{{"get", "list"}, {""}, {"pods"}, {}, {}},
                                         {{"get"}, {"apps"}, {"deployments"}, {}, {}},
                                         {{"update"}, {""}, {"secrets"}, {"a", "b"}, {}}};
  CHECK(covers(owned, {{"get"}, {""}, {"pods"}, {}, {}}));
  CHECK(covers(owned, {{"get"}, {""}, {"pods"}, {"web"}, {}}));
  CHECK(covers(owned, {{"update"}, {""}, {"secrets"}, {"b"}, {}}));
  CHECK_FALSE(covers(owned, {{"update"}, {""}, {"secrets"}, {}, {}}));
  CHECK_FALSE(covers(owned, {{"get"}, {"", "apps"}, {"pods", "deployments"}, {}, {}}));
  CHECK_FALSE(covers(owned, {{"*"}, {""}, {"pods"}, {}, {}}));
  CHECK_FALSE(covers({{{"get"}, {""}, {"pods"}, {""}, {}}}, {{"get"}, {""}, {"pods"}, {}, {}}));
  const std::vector<PolicyRule> repeated(20'000, {{"get"}, {""}, {"pods"}, {}, {}});
  CHECK(find_uncovered(owned, repeated) != nullptr);
  const std::vector<std::string> many(1000, "get");  // a billion combinations
  CHECK_FALSE(covers({{{"*"}, {"*"}, {"*"}, {}, {}}}, {many, many, many, {}, {}}));
}

TEST_CASE("long rules are compared with fewer combinations") {
  const std::vector<std::string> hundred(100, "get");
  const PolicyRule few{{"get"}, {""}, {"pods"}, hundred, {}}, many{hundred, {""}, {"pods"}, hundred, {}};
  std::vector<PolicyRule> owned = {{{"get"}, {""}, {"pods"}, {}, {}}};
  CHECK(find_uncovered(owned, {many}) == nullptr);
  owned.push_back({{"get"}, {""}, {"pods"}, std::vector<std::string>(19'000, "web"), {}});
  CHECK(find_uncovered(owned, {few}) == nullptr);
  CHECK(find_uncovered(owned, {many}) != nullptr);
}

TEST_CASE("a kubelet has the permissions that its node needs") {
  const auto may = [](const Access& access, std::string_view selector = "") {
    return node_may("n1", access, {.fields = selector}) == Permission::kAllowed;
  };
  CHECK(node_may("n1", {.verb = "get", .resource = "secrets", .ns = "shop", .name = "password"}, {}) ==
        Permission::kIfRelated);
  CHECK(node_may("n1", {.verb = "list", .resource = "secrets"}, {}) == Permission::kRefused);
  CHECK(may({.verb = "watch", .resource = "pods"}, "spec.nodeName=n1"));
  CHECK_FALSE(may({.verb = "watch", .resource = "pods"}, "spec.nodeName=n2"));
  CHECK_FALSE(may({.verb = "watch", .resource = "pods"}, "spec.nodeName!=n2"));
  CHECK_FALSE(
      may({.verb = "watch", .resource = "pods"}, R"(spec.nodeName!=\,spec.nodeName=n1)"));  // one term
  CHECK(may({.verb = "patch", .resource = "nodes", .subresource = "status", .name = "n1"}));
  CHECK_FALSE(may({.verb = "patch", .resource = "nodes", .subresource = "status", .name = "n2"}));
  CHECK_FALSE(
      may({.verb = "delete", .group = "apps", .resource = "deployments", .ns = "shop", .name = "web"}));
  CHECK_FALSE(
      may({.verb = "create", .resource = "pods", .subresource = "exec", .ns = "shop", .name = "web"}));
}
