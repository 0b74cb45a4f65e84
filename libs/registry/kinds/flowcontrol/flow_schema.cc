// FlowSchemas.
#include <algorithm>

#include "libs/common/base/text_map.h"
#include "libs/registry/flow/defaults.h"
#include "libs/registry/kinds/flowcontrol/flow_conditions.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

constexpr std::int64_t kMostPrecedence = 10'000;

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (spec.is_object() && spec.get_int("matchingPrecedence") == 0) spec.set("matchingPrecedence", 1000);
}

bool has_star(const json::Array& list) { return std::ranges::contains(list, json::Value("*")); }

// Validates that "*" is alone in its list. `others` names the other entries in the message. Returns whether
// the list has "*".
bool validate_star(const json::Value& rule, const char* member, const char* others, const std::string& path,
                   FieldErrors& errors) {
  const json::Array& list = list_at(rule, member);
  if (!has_star(list)) return false;
  if (list.size() > 1) {
    errors.invalid(path + "." + member, json::Value(list),
                   std::string("if '*' is present, must not specify other ") + others);
  }
  return true;
}

void validate_verbs(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  static const std::initializer_list<std::string_view> kKnown = {
      "create", "delete", "deletecollection", "get", "list", "patch", "proxy", "update", "watch"};
  const json::Array& verbs = list_at(rule, "verbs");
  if (verbs.empty()) return errors.required(path + ".verbs", "verbs must contain at least one value");
  if (validate_star(rule, "verbs", "verbs", path, errors)) return;
  for (const json::Value& verb : verbs) {
    if (!std::ranges::contains(kKnown, verb.as_string()))
      return errors.not_supported(path + ".verbs", json::Value(verbs), kKnown);
  }
}

void validate_url(const json::Value& value, const std::string& path, FieldErrors& errors) {
  const std::string& url = value.as_string();
  if (url.empty()) return errors.invalid(path, value, "must not be empty");
  if (url == "/") return;
  if (url.front() != '/') return errors.invalid(path, value, "must start with slash");
  if (url.contains(' ')) return errors.invalid(path, value, "must not contain white-space");
  if (url.contains("//")) return errors.invalid(path, value, "must not contain double slash");
  const std::size_t star = url.find('*');
  if (star != std::string::npos && (star + 1 != url.size() || url[star - 1] != '/'))
    errors.invalid(path, value, "wildcard can only do suffix matching");
}

void validate_url_rule(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  validate_verbs(rule, path, errors);
  const json::Array& urls = list_at(rule, "nonResourceURLs");
  if (urls.empty())
    return errors.required(path + ".nonResourceURLs", "nonResourceURLs must contain at least one value");
  if (validate_star(rule, "nonResourceURLs", "non-resource URLs", path, errors)) return;
  for (std::size_t i = 0; i < urls.size(); ++i)
    validate_url(urls[i], indexed(path + ".nonResourceURLs", i), errors);
}

void validate_resource_rule(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  validate_verbs(rule, path, errors);
  if (list_at(rule, "apiGroups").empty())
    errors.required(path + ".apiGroups", "resource rules must supply at least one api group");
  validate_star(rule, "apiGroups", "api groups", path, errors);
  if (list_at(rule, "resources").empty())
    errors.required(path + ".resources", "resource rules must supply at least one resource");
  validate_star(rule, "resources", "resources", path, errors);
  const json::Array& namespaces = list_at(rule, "namespaces");
  if (namespaces.empty() && !rule.get_bool("clusterScope")) {
    return errors.required(path + ".namespaces",
                           "resource rules that are not cluster scoped must supply at least one namespace");
  }
  if (validate_star(rule, "namespaces", "namespaces", path, errors)) return;
  for (std::size_t i = 0; i < namespaces.size(); ++i) {
    for (const std::string& wrong : api::check_dns1123_label(namespaces[i].as_string())) {
      errors.invalid(indexed(path + ".namespaces", i), namespaces[i],
                     "each member of this list must be '*' or a DNS-1123 label; " + wrong);
    }
  }
}

void validate_account(const json::Value& account, const std::string& path, FieldErrors& errors) {
  const std::string name = account.get_string("name");
  const std::string ns = account.get_string("namespace");
  if (name.empty())
    errors.required(path + ".name");
  else if (name != "*")
    errors.invalid_each(path + ".name", name, api::check_dns1123_subdomain(name));
  if (ns.empty())
    errors.required(path + ".namespace", "must specify namespace for service account");
  else
    errors.invalid_each(path + ".namespace", ns, api::check_dns1123_label(ns));
}

void validate_subject(const json::Value& subject, const std::string& path, FieldErrors& errors) {
  struct Sort {
    std::string kind;
    std::string member;
  };
  static const Sort kSorts[] = {{"ServiceAccount", "serviceAccount"}, {"User", "user"}, {"Group", "group"}};
  const std::string kind = subject.get_string("kind");
  bool known = false;
  for (const Sort& sort : kSorts) known = known || sort.kind == kind;
  if (!known) return errors.not_supported(path + ".kind", kind, {"Group", "ServiceAccount", "User"});
  for (const Sort& sort : kSorts) {
    const json::Value* value = object_at(subject, sort.member);
    const std::string at = path + "." + sort.member;
    if (sort.kind != kind) {
      if (value != nullptr)
        errors.forbidden(at, sort.member + " is forbidden when subject kind is not '" + sort.kind + "'");
    } else if (value == nullptr) {
      errors.required(at, sort.member + " is required when subject kind is '" + sort.kind + "'");
    } else if (kind == "ServiceAccount") {
      validate_account(*value, at, errors);
    } else if (value->get_string("name").empty()) {
      errors.required(at + ".name");
    }
  }
}

void validate_rule(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  const json::Array& subjects = list_at(rule, "subjects");
  const json::Array& resources = list_at(rule, "resourceRules");
  const json::Array& urls = list_at(rule, "nonResourceRules");
  if (subjects.empty()) errors.required(path + ".subjects", "subjects must contain at least one value");
  for (std::size_t i = 0; i < subjects.size(); ++i)
    validate_subject(subjects[i], indexed(path + ".subjects", i), errors);
  if (resources.empty() && urls.empty())
    errors.required(path, "at least one of resourceRules and nonResourceRules has to be non-empty");
  for (std::size_t i = 0; i < resources.size(); ++i)
    validate_resource_rule(resources[i], indexed(path + ".resourceRules", i), errors);
  for (std::size_t i = 0; i < urls.size(); ++i)
    validate_url_rule(urls[i], indexed(path + ".nonResourceRules", i), errors);
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  if (changes_mandatory_spec(object, default_flow_schemas))
    errors.invalid(
        "spec", spec,
        "spec of '" + object.get_string_path({"metadata", "name"}) + "' must equal the fixed value");
  const std::string at = "spec.matchingPrecedence";
  const std::int64_t precedence = spec.get_int("matchingPrecedence");
  if (precedence <= 0) errors.invalid(at, precedence, "must be a positive value");
  if (precedence > kMostPrecedence) errors.invalid(at, precedence, "must not be greater than 10000");
  if (precedence == 1 && object.get_string_path({"metadata", "name"}) != "exempt")
    errors.invalid(at, precedence, "only the schema named 'exempt' may have matchingPrecedence 1");
  if (const json::Value* method = object_at(spec, "distinguisherMethod")) {
    const std::string type = method->get_string("type");
    if (type != "ByNamespace" && type != "ByUser")
      errors.not_supported("spec.distinguisherMethod.type", *method, {"ByNamespace", "ByUser"});
  }
  const std::string level = spec.get_string_path({"priorityLevelConfiguration", "name"});
  if (level.empty())
    errors.required("spec.priorityLevelConfiguration.name", "must reference a priority level");
  else
    errors.invalid_each("spec.priorityLevelConfiguration.name", level, api::check_dns1123_subdomain(level));
  std::size_t index = 0;
  for (const json::Value& rule : list_at(spec, "rules"))
    validate_rule(rule, indexed("spec.rules", index++), errors);
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of(object);
  if (column == "PriorityLevel") return spec.get_string_path({"priorityLevelConfiguration", "name"});
  if (column == "MatchingPrecedence") return spec.get_int("matchingPrecedence");
  if (column == "DistinguisherMethod") {
    const json::Value* method = object_at(spec, "distinguisherMethod");
    return method == nullptr ? "<none>" : method->get_string("type");
  }
  if (column != "MissingPL") return nullptr;
  const json::Value* status = object_at(object, "status");
  if (status == nullptr) return "?";
  for (const json::Value& condition : list_at(*status, "conditions")) {
    if (condition.get_string("type") == "Dangling") return condition.get_string("status");
  }
  return "?";
}

}  // namespace

Kind flowcontrol_flow_schema() {
  return {"flowcontrol.apiserver.k8s.io",
          "FlowSchema",
          {.status_keeps_metadata = true,
           .has_generation = true,
           .default_object = default_object,
           .prepare_create = clear_status,
           .validate_create = validate<rules>,
           .system_objects = default_flow_schemas,
           .validate_status_update = validate_flow_conditions,
           .table_cell = table_cell}};
}

}  // namespace coxswain::registry
