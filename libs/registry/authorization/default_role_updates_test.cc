#include "libs/registry/authorization/default_role_updates.h"

#include <catch2/catch.hpp>

#include "libs/registry/kinds/rbac/default_roles.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

namespace {

using Update = std::optional<json::Value> (*)(const json::Value&, const json::Value&);

struct Row {
  const char* about;
  const char* known;    // the stored object
  const char* wanted;   // the default object
  const char* updated;  // "": nothing is missing
};

void check(Update update, const std::vector<Row>& rows) {
  for (const Row& row : rows) {
    INFO(row.about);
    const std::optional<json::Value> updated =
        update(json::parse(row.known).value(), json::parse(row.wanted).value());
    const std::string text = updated ? json::write(*updated) : "";
    INFO(text);
    CHECK(updated.has_value() == (*row.updated != '\0'));
    if (updated && *row.updated != '\0') CHECK(*updated == json::parse(row.updated).value());
  }
}

}  // namespace

TEST_CASE("a default ClusterRole gets the rules that it lacks") {
  const char* const kPods = R"({"rules":[{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}]})";
  const char* const kSelects =
      R"({"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"to-view":"true"}}]}})";
  check(
      update_default_role,
      {
          {"it has the rule", kPods, kPods, ""},
          {"its rules allow the same together",
           R"({"rules":[{"verbs":["get"],"apiGroups":["*"],"resources":["*"]},)"
           R"({"verbs":["list"],"apiGroups":[""],"resources":["pods","secrets"]}]})",
           kPods, ""},
          {"it has no rules", R"({"rules":null})", kPods, kPods},
          {"it has another rule, which stays",
           R"({"rules":[{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}]})", kPods,
           R"({"rules":[{"verbs":["get"],"apiGroups":[""],"resources":["pods"]},)"
           R"({"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}]})"},
          {"a rule for some names does not allow all of them",
           R"({"rules":[{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"],"resourceNames":["a"]}]})",
           kPods,
           R"({"rules":[{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"],"resourceNames":["a"]},)"
           R"({"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}]})"},
          {"a rule for paths is missing", "{}",
           R"({"rules":[{"verbs":["get"],"nonResourceURLs":["/livez"]}]})",
           R"({"rules":[{"verbs":["get"],"nonResourceURLs":["/livez"]}]})"},
          {"its user does not want updates",
           R"({"metadata":{"annotations":{"rbac.authorization.kubernetes.io/autoupdate":"false"}}})", kPods,
           ""},
          {"labels and annotations that are missing are added, others stay",
           R"({"metadata":{"name":"r","labels":{"a":"mine"}}})",
           R"({"metadata":{"name":"r","labels":{"a":"1","b":"2"},"annotations":{"c":"3"}}})",
           R"({"metadata":{"name":"r","labels":{"a":"mine","b":"2"},"annotations":{"c":"3"}}})"},
          {"it selects the roles", kSelects, kSelects, ""},
          {"it selects other roles, too",
           R"({"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"a":"b"}}]},"rules":[]})", kSelects,
           R"({"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"a":"b"}},)"
           R"({"matchLabels":{"to-view":"true"}}]},"rules":[]})"},
          {"a controller would replace its rules",
           R"({"aggregationRule":{"clusterRoleSelectors":[{"matchLabels":{"a":"b"}}]},"rules":[]})", kPods,
           kPods},
      });
}

TEST_CASE("a default ClusterRoleBinding gets the subjects that it lacks") {
  const char* const kWanted =
      R"({"roleRef":{"apiGroup":"g","kind":"ClusterRole","name":"r"},)"
      R"("subjects":[{"kind":"ServiceAccount","name":"a","namespace":"kube-system"}]})";
  check(update_default_binding,
        {
            {"it has the subject", kWanted, kWanted, ""},
            {"an empty group is none",
             R"({"roleRef":{"apiGroup":"g","kind":"ClusterRole","name":"r"},"subjects":)"
             R"([{"apiGroup":"","kind":"ServiceAccount","name":"a","namespace":"kube-system"}]})",
             kWanted, ""},
            {"it has no subjects", R"({"roleRef":{"apiGroup":"g","kind":"ClusterRole","name":"r"}})", kWanted,
             kWanted},
            {"it has another subject, which stays",
             R"({"roleRef":{"apiGroup":"g","kind":"ClusterRole","name":"r"},"subjects":)"
             R"([{"kind":"ServiceAccount","name":"a","namespace":"default"}]})",
             kWanted,
             R"({"roleRef":{"apiGroup":"g","kind":"ClusterRole","name":"r"},"subjects":)"
             R"([{"kind":"ServiceAccount","name":"a","namespace":"default"},)"
             R"({"kind":"ServiceAccount","name":"a","namespace":"kube-system"}]})"},
            {"it is for another role, and is replaced",
             R"({"metadata":{"uid":"1"},"roleRef":{"apiGroup":"g","kind":"ClusterRole","name":"other"}})",
             kWanted, kWanted},
            {"its user does not want updates",
             R"({"metadata":{"annotations":{"rbac.authorization.kubernetes.io/autoupdate":"false"}},)"
             R"("roleRef":{"apiGroup":"g","kind":"ClusterRole","name":"other"}})",
             kWanted, ""},
        });
}

TEST_CASE("a newly created default object needs no update") {
  for (const json::Value& role : default_cluster_roles()) {
    INFO(json::write(role));
    CHECK_FALSE(update_default_role(role, role).has_value());
  }
  for (const json::Value& binding : default_cluster_role_bindings()) {
    INFO(json::write(binding));
    CHECK_FALSE(update_default_binding(binding, binding).has_value());
  }
}
