#include "libs/registry/authorization/access.h"

#include <algorithm>

#include "libs/api/rules/selector.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/authorization/rule_cost.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostCombinations = 10'000;
// Each combination of a wanted rule is compared with each string of the owned rules.
constexpr std::size_t kMostComparisons = 20'000'000;

using Names = std::vector<std::string>;

bool has(const Names& list, std::string_view wanted) {
  return std::any_of(list.begin(), list.end(),
                     [&](std::string_view one) { return one == "*" || one == wanted; });
}

// An entry of `list` looks like "*", "pods", "pods/log" or "*/scale".
bool has_resource(const Names& list, const Access& access) {
  return std::any_of(list.begin(), list.end(), [&](std::string_view one) {
    if (one == "*") return true;
    if (access.subresource.empty()) return one == access.resource;
    if (one.size() <= access.subresource.size() || !one.ends_with(access.subresource)) return false;
    one.remove_suffix(access.subresource.size());
    if (!one.ends_with('/')) return false;
    one.remove_suffix(1);
    return one == "*" || one == access.resource;
  });
}

// An entry of `list` is a path such as "/healthz", or a prefix pattern such as "/healthz/*". Many published
// roles allow `get` on "*", and their authors did not mean snapshots. So a rule for the store must name it.
bool has_path(const Names& list, std::string_view path) {
  constexpr std::string_view kStore = "/store/";
  return std::any_of(list.begin(), list.end(), [&](std::string_view one) {
    if (path.starts_with(kStore) && !one.starts_with(kStore)) return false;
    return one == path || (one.ends_with('*') && path.starts_with(one.substr(0, one.size() - 1)));
  });
}

Names names_at(const json::Value& rule, const char* member) {
  return json::strings_in(json::list_at(rule, member));
}

// With `every_name`, the access is to all objects, so rules with resourceNames do not allow it.
bool any_allows(const std::vector<PolicyRule>& rules, const Access& access, bool every_name) {
  return std::any_of(rules.begin(), rules.end(), [&](const PolicyRule& rule) {
    return (!every_name || rule.names.empty()) && allows(rule, access);
  });
}

std::size_t combinations_of(const PolicyRule& rule) {
  std::size_t all = 1;
  for (const std::size_t count : {rule.verbs.size(), rule.groups.size(), rule.resources.size(),
                                  std::max<std::size_t>(rule.names.size(), 1)})
    all = std::min(all * count, kMostCombinations + 1);
  return all + std::min(rule.verbs.size() * rule.paths.size(), kMostCombinations + 1);
}

bool covers(const std::vector<PolicyRule>& owned, const PolicyRule& wanted) {
  static const Names any = {""};
  const bool every_name = wanted.names.empty();
  for (const std::string& verb : wanted.verbs) {
    for (const std::string& path : wanted.paths)
      if (!any_allows(owned, {.verb = verb, .path = path}, false)) return false;
    for (const std::string& group : wanted.groups) {
      for (const std::string_view resource : wanted.resources) {
        const std::size_t slash = resource.find('/');
        for (const std::string& name : every_name ? any : wanted.names) {
          const Access one{.verb = verb,
                           .group = group,
                           .resource = resource.substr(0, slash),
                           .subresource = slash == std::string_view::npos ? "" : resource.substr(slash + 1),
                           .name = name};
          if (!any_allows(owned, one, every_name)) return false;
        }
      }
    }
  }
  return true;
}

}  // namespace

std::string selected_value(std::string_view field_selector, std::string_view field) {
  const Result<std::vector<api::FieldTerm>> terms = api::parse_field_selector(field_selector);
  if (!terms.ok()) return {};
  const auto found = std::find_if(terms->begin(), terms->end(), [&](const api::FieldTerm& term) {
    return term.equals && term.field == field;
  });
  return found == terms->end() ? std::string() : found->value;
}

std::string describe_refusal(std::string_view user, const Access& access) {
  const auto quoted = [](std::string_view text) { return "\"" + std::string(text) + "\""; };
  const std::string begin = "User " + quoted(user) + " cannot " + std::string(access.verb);
  if (!access.path.empty()) return begin + " path " + quoted(access.path);
  const std::string sub = access.subresource.empty() ? "" : "/" + std::string(access.subresource);
  return begin + " resource " + quoted(std::string(access.resource) + sub) + " in API group " +
         quoted(access.group) +
         (access.ns.empty() ? " at the cluster scope" : " in the namespace " + quoted(access.ns));
}

std::vector<PolicyRule> rules_of_role(const json::Value& role) {
  std::vector<PolicyRule> out;
  for (const json::Value& rule : json::list_at_path(role, {"rules"})) {
    out.push_back({names_at(rule, "verbs"), names_at(rule, "apiGroups"), names_at(rule, "resources"),
                   names_at(rule, "resourceNames"), names_at(rule, "nonResourceURLs")});
  }
  return out;
}

json::Value to_json(const PolicyRule& rule) {
  json::Value out = json::Value::object({{"verbs", json::list_of_strings(rule.verbs)}});
  const auto add = [&](const char* member, const Names& names) {
    if (!names.empty()) out.set(member, json::list_of_strings(names));
  };
  add("apiGroups", rule.groups);
  add("resources", rule.resources);
  add("resourceNames", rule.names);
  add("nonResourceURLs", rule.paths);
  return out;
}

bool allows(const PolicyRule& rule, const Access& access) {
  if (!has(rule.verbs, access.verb)) return false;
  if (!access.path.empty()) return has_path(rule.paths, access.path);
  return has(rule.groups, access.group) && has_resource(rule.resources, access) &&
         (rule.names.empty() || std::ranges::contains(rule.names, access.name));
}

const PolicyRule* find_uncovered(const std::vector<PolicyRule>& owned,
                                 const std::vector<PolicyRule>& wanted) {
  std::size_t texts = 1;
  for (const PolicyRule& rule : owned) texts += texts_of(rule);
  const std::size_t most = std::min(kMostCombinations, kMostComparisons / texts);
  std::size_t combinations = 0;
  for (const PolicyRule& rule : wanted) {
    combinations += combinations_of(rule);
    if (combinations > most || !covers(owned, rule)) return &rule;
  }
  return nullptr;
}

}  // namespace coxswain::registry
