// The attributes of a request, and the rules that allow it: Kubernetes' role-based access control (RBAC).
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

struct Access {
  std::string_view verb;
  std::string_view path;  // the path of a non-resource request, such as "/metrics"; otherwise ""
  std::string_view group;
  std::string_view resource;
  std::string_view subresource;
  std::string_view ns;    // "": cluster scope, or all namespaces
  std::string_view name;  // "": the request names no object
};

// The selectors of a list or watch.
struct Selectors {
  std::string_view fields, labels;
};

struct AccessDecision {
  bool allowed = false;
  std::string reason{};  // may be empty
};

// Returns the value that the selector requires of `field`, or "" if it allows several.
std::string selected_value(std::string_view field_selector, std::string_view field);

// "User "jane" cannot list resource "pods" in API group "" in the namespace "shop""
std::string describe_refusal(std::string_view user, const Access& access);

// One of the rules of a Role or ClusterRole.
struct PolicyRule {
  std::vector<std::string> verbs, groups, resources, names, paths;
};
std::vector<PolicyRule> rules_of_role(const json::Value& role);
json::Value to_json(const PolicyRule& rule);
bool allows(const PolicyRule& rule, const Access& access);

// Returns the first rule in `wanted` that allows more than `owned` does, or null. A rule with too many
// combinations to compare counts as such a rule.
const PolicyRule* find_uncovered(const std::vector<PolicyRule>& owned, const std::vector<PolicyRule>& wanted);

}  // namespace coxswain::registry
