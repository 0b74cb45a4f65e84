#include "libs/registry/admission/matching.h"

#include <optional>
#include <string>

#include "libs/registry/admission/test_admission.h"
#include "libs/registry/request/bindings.h"

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("rules match by operation, group, version, resource, subresource, scope and name") {
  struct Row {
    const char* rule;  // overrides for a rule that matches everything
    const char* group;
    const char* version;
    const char* resource;
    const char* subresource;
    const char* policy;
    const char* matched;  // GROUP/VERSION; "": no match
  };
  const char* const hpa = "horizontalpodautoscalers";
  const Row rows[] = {
      {R"({})", "", "v1", "pods", "exec", "Exact", "/v1"},
      {R"({"operations":["CREATE"]})", "", "v1", "pods", "", "Exact", ""},
      {R"({"operations":["CREATE","UPDATE"]})", "", "v1", "pods", "", "Exact", "/v1"},
      {R"({"apiGroups":["apps"]})", "", "v1", "pods", "", "Equivalent", ""},
      {R"({"resources":["*"]})", "", "v1", "pods", "", "Exact", "/v1"},
      {R"({"resources":["*"]})", "", "v1", "pods", "status", "Exact", ""},
      {R"({"resources":["pods"]})", "", "v1", "pods", "status", "Exact", ""},
      {R"({"resources":["pods/status"]})", "", "v1", "pods", "", "Exact", ""},
      {R"({"resources":["pods/*"]})", "", "v1", "pods", "", "Exact", "/v1"},
      {R"({"resources":["*/scale"]})", "apps", "v1", "deployments", "scale", "Exact", "apps/v1"},
      {R"({"scope":"Namespaced"})", "", "v1", "namespaces", "", "Exact", ""},
      {R"({"scope":"Cluster"})", "", "v1", "namespaces", "", "Exact", "/v1"},
      {R"({"scope":"Cluster"})", "", "v1", "pods", "", "Exact", ""},
      {R"({"resourceNames":["x"]})", "", "v1", "pods", "", "Exact", "/v1"},
      {R"({"resourceNames":["y"]})", "", "v1", "pods", "", "Exact", ""},
      {R"({"apiVersions":["v1"]})", "autoscaling", "v2", hpa, "", "Exact", ""},
      {R"({"apiVersions":["v1"]})", "autoscaling", "v2", hpa, "", "Equivalent", "autoscaling/v1"},
      {R"({"apiVersions":["v1","v2"]})", "autoscaling", "v2", hpa, "", "Equivalent", "autoscaling/v2"},
      {R"({"apiGroups":[""]})", "events.k8s.io", "v1", "events", "", "Equivalent", "/v1"},
  };
  for (const Row& row : rows) {
    INFO(row.rule << " " << row.resource << "/" << row.subresource << " " << row.policy);
    json::Value rule =
        parsed(R"({"operations":["*"],"apiGroups":["*"],"apiVersions":["*"],"resources":["*/*"]})");
    const json::Value differences = parsed(row.rule);
    for (const json::Member& member : differences.as_object()) rule.set(member.first, member.second);
    AdmissionRequest request;
    request.operation = "UPDATE";
    request.catalogue = Catalogue::built_in().get();
    request.entry = request.catalogue->find(row.group, row.version, row.resource);
    request.subresource = row.subresource;
    request.name = "x";
    const CatalogueEntry* found = match_rules({rule}, row.policy, request);
    CHECK((found == nullptr ? ""
                            : std::string(found->resource->group) + "/" +
                                  std::string(found->resource->version)) == row.matched);
  }
}

TEST_CASE("selectors look at the object, the old object and the namespace") {
  const json::Value with = parsed(R"({"metadata":{"labels":{"a":"b"}}})");
  const json::Value without = parsed(R"({"metadata":{}})");
  const json::Value options = parsed(R"({"kind":"PodExecOptions"})");
  const char* const objects = R"({"objectSelector":{"matchLabels":{"a":"b"}}})";
  const char* const others =
      R"({"objectSelector":{"matchExpressions":[{"key":"a","operator":"DoesNotExist"}]}})";
  const char* const namespaces = R"({"namespaceSelector":{"matchLabels":{"a":"b"}}})";
  struct Row {
    const char* holder;
    const char* resource;
    const char* ns;
    const json::Value* object;
    const json::Value* old;
    int outcome;  // 1: match; 0: no match; otherwise the error code
  };
  const Row rows[] = {
      {"{}", "pods", "gone", &options, nullptr, 1},
      {objects, "pods", "with", &with, nullptr, 1},
      {objects, "pods", "with", &without, &with, 1},
      {objects, "pods", "with", &without, &without, 0},
      {others, "pods", "with", nullptr, &with, 0},
      {others, "pods", "with", &options, nullptr, 0},
      {namespaces, "pods", "with", &without, nullptr, 1},
      {namespaces, "pods", "without", &with, nullptr, 0},
      {namespaces, "pods", "gone", &with, nullptr, 404},
      {namespaces, "nodes", "", &without, nullptr, 1},
      {namespaces, "namespaces", "gone", &with, nullptr, 1},
      {namespaces, "namespaces", "with", &without, &with, 0},
      {namespaces, "namespaces", "with", nullptr, &with, 1},
  };
  const Context context;
  const FindObject find = [&](std::string_view, std::string_view, std::string_view,
                              const std::string& name) -> std::optional<json::Value> {
    if (name == "gone") return std::nullopt;
    return name == "with" ? with : without;
  };
  for (const Row& row : rows) {
    INFO("row " << &row - rows);
    FoundObjects view(context, find);
    AdmissionRequest request;
    request.entry = Catalogue::built_in()->find("", row.resource);
    request.ns = row.ns;
    request.object = row.object;
    request.old = row.old;
    const api::ApiResult<bool> matched = match_selectors(view, parsed(row.holder), request);
    CHECK((matched.ok() ? int{*matched} : matched.error().code) == row.outcome);
  }
}

TEST_CASE("a request matches its alias last, and a review matches only its own name") {
  const auto rule_for = [](const std::string& resource) {
    return parsed(R"({"operations":["*"],"apiGroups":["*"],"apiVersions":["*"],"resources":[")" + resource +
                  R"("]})");
  };
  AdmissionRequest request;
  request.operation = "CREATE";
  request.catalogue = Catalogue::built_in().get();
  SECTION("bindings") {
    request.entry = request.catalogue->find("", "pods");
    request.subresource = "binding";
    CHECK(match_rules({rule_for("bindings")}, "Equivalent", request) == nullptr);
    request.alias = &bindings_entry();
    CHECK(match_rules({rule_for("bindings")}, "Exact", request) == request.alias);
    // The permission for pods/binding is enough for this request, so it must not evade such a rule.
    CHECK(match_rules({rule_for("bindings"), rule_for("pods/binding")}, "Exact", request) == request.entry);
    CHECK(match_rules({rule_for("pods")}, "Exact", request) == nullptr);
  }
  SECTION("reviews") {
    request.entry = request.catalogue->find("authentication.k8s.io", "tokenreviews");
    request.is_review = true;
    CHECK(match_rules({rule_for("tokenreviews")}, "Exact", request) == request.entry);
    CHECK(match_rules({rule_for("*"), rule_for("*/*")}, "Equivalent", request) == nullptr);
  }
}
