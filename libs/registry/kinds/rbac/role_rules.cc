#include "libs/registry/kinds/rbac/role_rules.h"

namespace coxswain::registry {
namespace {

constexpr const char* kGroup = "rbac.authorization.k8s.io";

void validate_policy_rule(const json::Value& rule, bool namespaced, const std::string& path,
                          FieldErrors& errors) {
  if (list_at(rule, "verbs").empty())
    errors.required(path + ".verbs", "verbs must contain at least one value");
  const bool groups = !list_at(rule, "apiGroups").empty();
  const bool resources = !list_at(rule, "resources").empty();
  const json::Array& urls = list_at(rule, "nonResourceURLs");
  if (!urls.empty()) {
    const std::string at = path + ".nonResourceURLs";
    if (namespaced)
      errors.invalid(at, json::Value(urls), "namespaced rules cannot apply to non-resource URLs");
    if (groups || resources || !list_at(rule, "resourceNames").empty()) {
      errors.invalid(at, json::Value(urls),
                     "rules cannot apply to both regular resources and non-resource URLs");
    }
    return;
  }
  if (!groups) errors.required(path + ".apiGroups", "resource rules must supply at least one api group");
  if (!resources) errors.required(path + ".resources", "resource rules must supply at least one resource");
}

void validate_role_reference(const json::Value& role, bool namespaced, FieldErrors& errors) {
  const std::string group = role.get_string("apiGroup");
  const std::string kind = role.get_string("kind");
  const std::string name = role.get_string("name");
  if (group != kGroup) errors.not_supported("roleRef.apiGroup", group, {kGroup});
  if (kind != "ClusterRole" && !(namespaced && kind == "Role")) {
    if (namespaced)
      errors.not_supported("roleRef.kind", kind, {"Role", "ClusterRole"});
    else
      errors.not_supported("roleRef.kind", kind, {"ClusterRole"});
  }
  if (name.empty())
    errors.required("roleRef.name");
  else
    errors.invalid_each("roleRef.name", name, api::check_path_segment(name));
}

void validate_subject(const json::Value& subject, bool namespaced, const std::string& path,
                      FieldErrors& errors) {
  const std::string kind = subject.get_string("kind");
  const std::string name = subject.get_string("name");
  const std::string group = subject.get_string("apiGroup");
  if (name.empty()) errors.required(path + ".name");
  if (kind == "ServiceAccount") {
    if (!name.empty()) errors.invalid_each(path + ".name", name, api::check_dns1123_subdomain(name));
    if (!group.empty()) errors.not_supported(path + ".apiGroup", group, {""});
    if (!namespaced && subject.get_string("namespace").empty()) errors.required(path + ".namespace");
  } else if (kind == "User" || kind == "Group") {
    if (group != kGroup) errors.not_supported(path + ".apiGroup", group, {kGroup});
  } else {
    errors.not_supported(path + ".kind", kind, {"ServiceAccount", "User", "Group"});
  }
}

}  // namespace

void validate_policy_rules(const json::Value& role, bool namespaced, FieldErrors& errors) {
  std::size_t index = 0;
  for (const json::Value& rule : list_at(role, "rules"))
    validate_policy_rule(rule, namespaced, indexed("rules", index++), errors);
}

void default_binding(json::Value& binding) {
  json::Value& role = object_in(binding, "roleRef");
  if (role.is_object() && role.get_string("apiGroup").empty()) role.set("apiGroup", kGroup);
  json::Value* subjects = binding.find("subjects");
  if (subjects == nullptr || !subjects->is_array()) return;
  for (json::Value& subject : subjects->as_array()) {
    const std::string kind = subject.get_string("kind");
    if ((kind == "User" || kind == "Group") && subject.get_string("apiGroup").empty())
      subject.set("apiGroup", kGroup);
  }
}

void validate_binding(const json::Value& binding, bool namespaced, FieldErrors& errors) {
  validate_role_reference(part_of(binding, "roleRef"), namespaced, errors);
  std::size_t index = 0;
  for (const json::Value& subject : list_at(binding, "subjects"))
    validate_subject(subject, namespaced, indexed("subjects", index++), errors);
}

void validate_binding_change(const json::Value& old, const json::Value& binding, FieldErrors& errors) {
  const json::Value& now = part_of(binding, "roleRef");
  if (!(now == part_of(old, "roleRef"))) errors.invalid("roleRef", now, "cannot change roleRef");
}

json::Value binding_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column == "Role")
    return object.get_string_path({"roleRef", "kind"}) + "/" + object.get_string_path({"roleRef", "name"});
  const std::string_view kind = column == "Users"             ? "User"
                                : column == "Groups"          ? "Group"
                                : column == "ServiceAccounts" ? "ServiceAccount"
                                                              : "";
  if (kind.empty()) return nullptr;
  std::string text;
  for (const json::Value& subject : list_at(object, "subjects")) {
    if (subject.get_string("kind") != kind) continue;
    text += text.empty() ? "" : ", ";
    if (kind == "ServiceAccount") text += subject.get_string("namespace") + "/";
    text += subject.get_string("name");
  }
  return text;
}

}  // namespace coxswain::registry
