#include "libs/registry/kinds/admissionregistration/policy_rules.h"

#include <algorithm>
#include <vector>

#include "libs/api/rules/selector.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/kinds/admissionregistration/match_rules.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMaxConditions = 64;

void default_match_resources(json::Value* resources) {
  if (resources == nullptr || !resources->is_object()) return;
  if (json::Value& policy = (*resources)["matchPolicy"]; policy.is_null()) policy = "Equivalent";
  for (const char* member : {"namespaceSelector", "objectSelector"}) {
    if (json::Value& selector = (*resources)[member]; selector.is_null()) selector = json::Value::object();
  }
  default_match_rules(*resources, "resourceRules");
  default_match_rules(*resources, "excludeResourceRules");
}

void validate_named_rule(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  const std::vector<std::string> names = json::strings_in(list_at(rule, "resourceNames"));
  TextViewSet seen;
  for (std::size_t i = 0; i < names.size(); ++i) {
    errors.invalid_each(indexed(path + ".resourceNames", i), names[i], api::check_path_segment(names[i]));
    if (!seen.insert(names[i]).second) errors.duplicate(indexed(path + ".resourceNames", i), names[i]);
  }
  validate_match_rule(rule, path, errors);
}

void validate_match_resources(const json::Value& resources, bool is_mutating, const std::string& path,
                              FieldErrors& errors) {
  errors.supported(path + ".matchPolicy", resources.get_string("matchPolicy"), {"Equivalent", "Exact"});
  for (const char* member : {"namespaceSelector", "objectSelector"}) {
    if (const json::Value* selector = object_at(resources, member))
      validate_label_selector(*selector, path + "." + member, errors);
  }
  for (const char* member : {"resourceRules", "excludeResourceRules"}) {
    const json::Array& rules = list_at(resources, member);
    for (std::size_t i = 0; i < rules.size(); ++i)
      validate_named_rule(rules[i], indexed(path + "." + member, i), errors);
  }
  for (const json::Value& rule : list_at(resources, "resourceRules")) {
    if (is_mutating && json::has_string(list_at(rule, "operations"), "DELETE"))
      errors.not_supported(path + ".resourceRules.operations", "DELETE",
                           {"*", "CONNECT", "CREATE", "UPDATE"});
  }
}

void validate_param_kind(const json::Value& param_kind, FieldErrors& errors) {
  const std::string path = "spec.paramKind.apiVersion", api_version = param_kind.get_string("apiVersion");
  const std::size_t slash = api_version.find('/');
  const std::string group = slash == std::string::npos ? "" : api_version.substr(0, slash),
                    version = api_version.substr(slash + 1);
  if (api_version.empty()) {
    errors.required(path);
  } else if (version.contains('/')) {
    errors.invalid(path, api_version, "unexpected GroupVersion string: " + api_version);
  } else {
    if (!group.empty()) errors.invalid_each(path, group, api::check_dns1123_subdomain(group));
    if (version.empty()) errors.invalid(path, api_version, "version must be specified");
    if (!version.empty()) errors.invalid_each(path, version, api::check_dns1035_label(version));
  }
  const std::string kind = param_kind.get_string("kind");
  if (kind.empty()) return errors.required("spec.paramKind.kind");
  if (const api::NameErrors wrong = api::check_dns1035_label(to_lower(kind)); !wrong.empty())
    errors.invalid("spec.paramKind.kind", kind,
                   "may have mixed case, but should otherwise match: " + join(wrong, ","));
}

void validate_param_reference(const json::Value& reference, FieldErrors& errors) {
  const std::string name = reference.get_string("name");
  const json::Value* selector = object_at(reference, "selector");
  if (!name.empty()) errors.invalid_each("spec.paramRef.name", name, api::check_path_segment(name));
  // The namespace must be valid, because it becomes part of a store key.
  if (const std::string ns = reference.get_string("namespace"); !ns.empty())
    errors.invalid_each("spec.paramRef.namespace", ns, api::check_path_segment(ns));
  if (selector != nullptr) validate_label_selector(*selector, "spec.paramRef.selector", errors);
  if (selector != nullptr && !name.empty()) {
    for (const char* path : {"spec.paramRef.name", "spec.paramRef.selector"})
      errors.forbidden(path, "name and selector are mutually exclusive");
  }
  if (selector == nullptr && name.empty())
    errors.required("spec.paramRef", "one of name or selector must be specified");
  errors.one_of("spec.paramRef.parameterNotFoundAction", reference.get_string("parameterNotFoundAction"),
                {"Deny", "Allow"});
}

bool is_identifier(std::string_view name) {
  const auto is_letter = [](char c) { return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); };
  return is_letter(name.front()) && !api::cel::is_reserved_word(name) &&
         std::all_of(name.begin(), name.end(),
                     [&](char c) { return is_letter(c) || (c >= '0' && c <= '9'); });
}

}  // namespace

void default_policy(json::Value& policy) {
  json::Value& spec = policy["spec"];
  if (!spec.is_object() && !spec.is_null()) return;
  if (json::Value& failure = spec["failurePolicy"]; failure.is_null()) failure = "Fail";
  default_match_resources(spec.find("matchConstraints"));
}

void default_policy_binding(json::Value& binding) {
  default_match_resources(binding.find_path({"spec", "matchResources"}));
}

const json::Value& spec_of_policy(const json::Value& object) {
  static const json::Value empty = json::Value::object();
  const json::Value* spec = object_at(object, "spec");
  return spec != nullptr ? *spec : empty;
}

void validate_expression(const PolicyExpression& expression, const std::string& path, const char* if_blank,
                         FieldErrors& errors) {
  if (!expression.mistake.empty()) return errors.invalid(path, expression.source, expression.mistake);
  if (!expression.program) errors.required(path, if_blank);
}

void validate_match_conditions(const json::Value& holder, const CompiledPolicy& compiled,
                               const std::string& path, FieldErrors& errors) {
  const json::Array& conditions = list_at(holder, "matchConditions");
  if (conditions.size() > kMaxConditions) errors.too_many(path, conditions.size(), kMaxConditions);
  TextSet names;
  for (std::size_t i = 0; i < conditions.size(); ++i) {
    validate_expression(compiled.conditions[i], indexed(path, i) + ".expression", "", errors);
    const std::string name = conditions[i].get_string("name"), name_path = indexed(path, i) + ".name";
    if (name.empty()) {
      errors.required(name_path);
      continue;
    }
    errors.invalid_each(name_path, name, api::check_qualified_name(name));
    if (!names.insert(name).second) errors.duplicate(name_path, name);
  }
}

CompiledPolicy validate_policy_spec(const json::Value& spec, bool is_mutating, FieldErrors& errors) {
  errors.supported("spec.failurePolicy", spec.get_string("failurePolicy"), {"Fail", "Ignore"});
  if (const json::Value* kind = object_at(spec, "paramKind")) validate_param_kind(*kind, errors);
  if (const json::Value* constraints = object_at(spec, "matchConstraints")) {
    validate_match_resources(*constraints, is_mutating, "spec.matchConstraints", errors);
    if (list_at(*constraints, "resourceRules").empty())
      errors.required("spec.matchConstraints.resourceRules");
  } else {
    errors.required("spec.matchConstraints");
  }
  CompiledPolicy compiled = compile_new_policy(spec);
  validate_match_conditions(spec, compiled, "spec.matchConditions", errors);
  const json::Array& variables = list_at(spec, "variables");
  for (std::size_t i = 0; i < variables.size(); ++i) {
    const std::string path = indexed("spec.variables", i), name = variables[i].get_string("name");
    if (trim(name).empty())
      errors.required(path + ".name", "name is not specified");
    else if (!is_identifier(name))
      errors.invalid(path + ".name", name, "must be a valid CEL identifier");
    validate_expression(compiled.variables[i], path + ".expression", "expression is not specified", errors);
  }
  return compiled;
}

void validate_policy_binding_spec(const json::Value& spec, bool is_mutating, FieldErrors& errors) {
  if (const std::string name = spec.get_string("policyName"); name.empty())
    errors.required("spec.policyName");
  else
    errors.invalid_each("spec.policyName", name, api::check_dns1123_subdomain(name));
  if (const json::Value* reference = object_at(spec, "paramRef"))
    validate_param_reference(*reference, errors);
  if (const json::Value* resources = object_at(spec, "matchResources"))
    validate_match_resources(*resources, is_mutating, "spec.matchResources", errors);
}

json::Value policy_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of_policy(object);
  if (column == "Validations" || column == "Mutations") return list_at(spec, to_lower(column)).size();
  if (column == "ParamKind") {
    const json::Value* kind = object_at(spec, "paramKind");
    return kind == nullptr ? "<unset>" : kind->get_string("apiVersion") + "/" + kind->get_string("kind");
  }
  if (column != "ParamRef") return nullptr;
  const json::Value* reference = object_at(spec, "paramRef");
  if (reference == nullptr) return "<unset>";
  if (const json::Value* selector = object_at(*reference, "selector"))
    return api::LabelSelector::from_json(*selector).value_or({}).to_string();
  const std::string ns = reference->get_string("namespace");
  return (ns.empty() ? "*" : ns) + "/" + reference->get_string("name");
}

}  // namespace coxswain::registry
