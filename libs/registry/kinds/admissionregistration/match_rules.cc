#include "libs/registry/kinds/admissionregistration/match_rules.h"

#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/common/json/string_list.h"

namespace coxswain::registry {
namespace {

// `what` names the list's elements in the error message, in the plural.
void validate_wildcard(const json::Value& rule, const std::string& member, const std::string& what,
                       const std::string& path, FieldErrors& errors) {
  const json::Array& items = list_at(rule, member);
  if (items.empty()) errors.required(path + "." + member);
  if (items.size() > 1 && json::has_string(items, "*"))
    errors.invalid(path + "." + member, *rule.find(member),
                   "if '*' is present, must not specify other " + what);
}

void validate_rule_resources(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  const json::Array& list = list_at(rule, "resources");
  if (list.empty()) return errors.required(path);
  const std::vector<std::string> resources = json::strings_in(list);
  TextSet with_all_subresources, of_all_resources;
  // Among the entries without a subresource, Kubernetes checks only the last one.
  bool last_is_named = false;
  for (std::size_t i = 0; i < resources.size(); ++i) {
    const std::string& text = resources[i];
    const std::size_t slash = text.find('/');
    if (text.empty())
      errors.required(indexed(path, i));
    else if (slash == std::string::npos)
      last_is_named = text != "*";
    if (slash == std::string::npos) continue;
    const std::string resource = text.substr(0, slash), subresource = text.substr(slash + 1);
    if (with_all_subresources.contains(resource))
      errors.invalid(indexed(path, i), text, "if '" + resource + "/*' is present, must not specify " + text);
    if (of_all_resources.contains(subresource))
      errors.invalid(indexed(path, i), text,
                     "if '*/" + subresource + "' is present, must not specify " + text);
    if (subresource == "*") with_all_subresources.insert(resource);
    if (resource == "*") of_all_resources.insert(subresource);
  }
  const json::Value all(list);
  if (list.size() > 1 && json::has_string(list, "*/*"))
    errors.invalid(path, all, "if '*/*' is present, must not specify other resources");
  if (last_is_named && json::has_string(list, "*"))
    errors.invalid(path, all, "if '*' is present, must not specify other resources without subresources");
}

}  // namespace

void default_match_rules(json::Value& holder, std::string_view member) {
  json::Value* rules = holder.find(member);
  if (rules == nullptr || !rules->is_array()) return;
  for (json::Value& rule : rules->as_array()) {
    if (rule.is_object() && rule["scope"].is_null()) rule.set("scope", "*");
  }
}

void validate_match_rule(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  validate_wildcard(rule, "operations", "operations", path, errors);
  const std::vector<std::string> operations = json::strings_in(list_at(rule, "operations"));
  for (std::size_t i = 0; i < operations.size(); ++i) {
    const std::string& name = operations[i];
    if (name == "*" || name == "CONNECT" || name == "CREATE" || name == "DELETE" || name == "UPDATE")
      continue;
    errors.not_supported(indexed(path + ".operations", i), name,
                         {"*", "CONNECT", "CREATE", "DELETE", "UPDATE"});
  }
  validate_wildcard(rule, "apiGroups", "API groups", path, errors);
  validate_wildcard(rule, "apiVersions", "API versions", path, errors);
  const std::vector<std::string> versions = json::strings_in(list_at(rule, "apiVersions"));
  for (std::size_t i = 0; i < versions.size(); ++i) {
    if (versions[i].empty()) errors.required(indexed(path + ".apiVersions", i));
  }
  validate_rule_resources(rule, path + ".resources", errors);
  const std::string scope = rule.get_string("scope", "*");
  if (scope != "*" && scope != "Cluster" && scope != "Namespaced")
    errors.not_supported(path + ".scope", scope, {"*", "Cluster", "Namespaced"});
}

}  // namespace coxswain::registry
