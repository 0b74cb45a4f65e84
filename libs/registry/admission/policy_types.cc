// Writes status.typeChecking of a ValidatingAdmissionPolicy, which lists the type errors of its expressions
// when `object` and `params` have the types of their kinds. The check runs in the write that changes the
// spec, so no controller is needed.
#include <algorithm>
#include <string>
#include <vector>

#include "libs/api/cel/schema_types.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/catalogue/catalogue.h"
#include "libs/registry/policies/invocations.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

using api::schema::Resource;

constexpr std::size_t kMaxKinds = 10;  // as in Kubernetes
// Limits the total size of the warnings, so that the policy fits into the store.
constexpr std::size_t kMaxWarningBytes = 128 * 1024;

// The kinds that a rule names without a wildcard.
std::vector<const Resource*> kinds_of(const json::Value& spec, const Catalogue& catalogue) {
  std::vector<const Resource*> kinds;
  const json::Array& rules = json::list_at_path(spec, {"matchConstraints", "resourceRules"});
  for (const Resource* kind : catalogue.served()) {
    const auto names = [&](const json::Value& rule) {
      return json::has_string(json::list_at(rule, "resources"), kind->plural) &&
             json::has_string(json::list_at(rule, "apiGroups"), kind->group) &&
             json::has_string(json::list_at(rule, "apiVersions"), kind->version);
    };
    if (kinds.size() < kMaxKinds && std::any_of(rules.begin(), rules.end(), names)) kinds.push_back(kind);
  }
  return kinds;
}

// Returns null if the kind has no schema.
api::cel::TypePtr type_of(AdmissionView& view, const Resource& kind) {
  api::cel::SchemaTypes types;
  if (api::schema::find_kind(kind.group, kind.version, kind.kind) == &kind) return types.of(*kind.type);
  const json::Value* definition = view.find("apiextensions.k8s.io", "customresourcedefinitions", "",
                                            std::string(kind.plural) + "." + std::string(kind.group));
  if (definition == nullptr) return nullptr;
  for (const json::Value& version : json::list_at_path(*definition, {"spec", "versions"})) {
    const json::Value* schema = version.find_path({"schema", "openAPIV3Schema"});
    const api::cel::TypePtr own =
        schema != nullptr && version.get_string("name") == kind.version ? types.of(*schema, true) : nullptr;
    if (own == nullptr) continue;
    // A policy sees all of the metadata, whereas the schema's own rules see only the names.
    std::vector<api::cel::Field> fields = own->fields;
    for (api::cel::Field& field : fields) {
      if (field.name == "metadata")
        field.type = types.of(*api::schema::find_type("io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta"));
    }
    return api::cel::object_type(std::string(kind.kind), std::move(fields));
  }
  return nullptr;
}

json::Value check_types(AdmissionView& view, const json::Value& spec) {
  PolicyTypes types;
  if (const json::Value* named = json::object_at(spec, "paramKind")) {
    if (const CatalogueEntry* kind = find_param_kind(view.catalogue(), *named))
      types.params = type_of(view, *kind->resource);
  }
  // Each of the policy's validations has two entries: one for its expression, then one for its message.
  std::vector<std::string> warnings(2 * json::list_at(spec, "validations").size());
  std::size_t bytes = 0;
  for (const Resource* kind : kinds_of(spec, view.catalogue())) {
    types.object = type_of(view, *kind);
    if (types.object == nullptr) continue;
    const CompiledPolicy policy = compile_policy(spec, types);
    for (std::size_t i = 0; i < warnings.size(); ++i) {
      const std::string& mistake = (i % 2 == 0 ? policy.validations : policy.messages)[i / 2].mistake;
      if (mistake.empty() || (bytes += mistake.size()) > kMaxWarningBytes) continue;
      warnings[i] += (warnings[i].empty() ? "" : "\n") + std::string(kind->group) + "/" +
                     std::string(kind->version) + ", Kind=" + std::string(kind->kind) + ": " + mistake + "\n";
    }
  }
  json::Value checking = json::Value::object();
  for (std::size_t i = 0; i < warnings.size(); ++i) {
    if (warnings[i].empty()) continue;
    checking["expressionWarnings"].push_back(
        json::Value::object({{"fieldRef", indexed("spec.validations", i / 2) +
                                              (i % 2 == 0 ? ".expression" : ".messageExpression")},
                             {"warning", warnings[i]}}));
  }
  return checking;
}

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.writes(kAdmissionGroup, "validatingadmissionpolicies")) return {};
  const json::Value* spec = json::object_at(operation.object, "spec");
  const json::Value* old_spec = operation.old == nullptr ? nullptr : operation.old->find("spec");
  if (spec == nullptr || (old_spec != nullptr && *old_spec == *spec)) return {};
  if (!view.is_on_worker()) {
    view.continue_on_worker();
    return {};
  }
  json::Value checking = check_types(view, *spec);
  json::Value& status = operation.object["status"];
  if (!status.is_object()) status = json::Value::object();
  status.set("observedGeneration",
             operation.old == nullptr ? 1 : operation.old->find("metadata")->get_int("generation") + 1);
  status.set("typeChecking", std::move(checking));
  return {};
}

}  // namespace

AdmissionPlugin policy_types() { return {.name = "", .order = 132, .mutate = mutate}; }

}  // namespace coxswain::registry
