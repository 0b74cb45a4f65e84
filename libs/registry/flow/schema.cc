#include "libs/registry/flow/schema.h"

#include <algorithm>

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/authentication/account_user.h"

namespace coxswain::registry {
namespace {

bool is_wildcard(std::string_view pattern) { return pattern == "*"; }

bool flow_list_has(const std::vector<std::string>& list, std::string_view wanted) {
  for (const std::string_view one : list)
    if (is_wildcard(one) || one == wanted) return true;
  return false;
}

// Unlike in RBAC, "/a" also matches all paths below it.
bool flow_url_matches(std::string_view pattern, std::string_view path) {
  if (is_wildcard(pattern) || pattern == path) return true;
  if (pattern.ends_with('*')) pattern.remove_suffix(1);
  if (pattern.ends_with('/')) pattern.remove_suffix(1);
  return path.starts_with(pattern) && path.substr(pattern.size()).starts_with('/');
}

}  // namespace

FlowSchema::FlowSchema(const json::Value& object)
    : name(object.get_string_path({"metadata", "name"})),
      uid(object.get_string_path({"metadata", "uid"})),
      level(object.get_string_path({"spec", "priorityLevelConfiguration", "name"})) {
  if (const json::Value* spec = object.find("spec")) precedence = spec->get_int("matchingPrecedence");
  const std::string method = object.get_string_path({"spec", "distinguisherMethod", "type"});
  if (!method.empty())
    distinguisher = method == "ByUser" ? Distinguisher::kByUser : Distinguisher::kByNamespace;
  for (const json::Value& given : json::list_at_path(object, {"spec", "rules"})) {
    Rule& rule = rules_.emplace_back();
    for (const json::Value& subject : json::list_at(given, "subjects")) {
      const std::string kind = subject.get_string("kind"),
                        account = subject.get_string_path({"serviceAccount", "name"});
      const std::string prefix =
          account_user_name(subject.get_string_path({"serviceAccount", "namespace"}), "");
      if (kind == "User")
        rule.users.push_back(subject.get_string_path({"user", "name"}));
      else if (kind == "Group")
        rule.groups.push_back(subject.get_string_path({"group", "name"}));
      else if (is_wildcard(account))
        rule.user_prefixes.push_back(prefix);
      else
        rule.users.push_back(prefix + account);
    }
    for (const char* list : {"resourceRules", "nonResourceRules"}) {
      for (const json::Value& target : json::list_at(given, list)) {
        const auto texts = [&](const char* field) { return json::strings_in(json::list_at(target, field)); };
        rule.targets.push_back({texts("verbs"), texts("apiGroups"), texts("resources"), texts("namespaces"),
                                texts("nonResourceURLs"), target.get_bool("clusterScope")});
      }
    }
  }
}

bool FlowSchema::Target::matches(const Access& access) const {
  if (!flow_list_has(verbs, access.verb)) return false;
  if (access.resource.empty())
    return std::ranges::any_of(urls,
                               [&](const std::string& url) { return flow_url_matches(url, access.path); });
  if (!flow_list_has(groups, access.group) ||
      !(access.ns.empty() ? cluster_scope : flow_list_has(namespaces, access.ns)))
    return false;
  if (access.subresource.empty()) return flow_list_has(resources, access.resource);
  return flow_list_has(resources, std::string(access.resource).append("/").append(access.subresource));
}

bool FlowSchema::Rule::applies_to(const UserInfo& user) const {
  return flow_list_has(users, user.name) ||
         std::ranges::any_of(user_prefixes,
                             [&](const std::string& prefix) { return user.name.starts_with(prefix); }) ||
         std::ranges::any_of(user.groups,
                             [&](const std::string& group) { return flow_list_has(groups, group); });
}

bool FlowSchema::matches(const UserInfo& user, const Access& access) const {
  return std::ranges::any_of(rules_, [&](const Rule& rule) {
    return rule.applies_to(user) &&
           std::ranges::any_of(rule.targets, [&](const Target& target) { return target.matches(access); });
  });
}

}  // namespace coxswain::registry
