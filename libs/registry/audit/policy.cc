#include "libs/registry/audit/policy.h"

#include <algorithm>
#include <array>

#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/documents/config_file.h"

namespace coxswain::registry {

namespace {

constexpr const char* kDefaultAuditPolicy = R"(apiVersion: audit.k8s.io/v1
kind: Policy
rules:
# The target of a proxy may never answer, so these requests are also recorded when they arrive.
- level: Metadata
  verbs: [create, update, patch, delete]
  resources:
  - resources: [pods/proxy, services/proxy, nodes/proxy]
- level: Metadata
  omitStages: [RequestReceived]
  resources:
  - resources: [secrets, pods/exec, pods/attach, pods/portforward, nodes/proxy]
- level: Metadata
  omitStages: [RequestReceived]
  nonResourceURLs: [/store/*, /audit/*, /insight/*]
- level: None
  verbs: [get, list, watch]
- level: None
  nonResourceURLs: ["*"]
- level: None
  resources:
  - resources: [events]
  - group: events.k8s.io
  - group: authentication.k8s.io
  - group: authorization.k8s.io
- level: None
  verbs: [update, patch]
  userGroups: ["system:nodes", "system:serviceaccounts"]
  resources:
  - group: coordination.k8s.io
- level: None
  verbs: [update]
  users: ["system:kube-scheduler", "system:kube-controller-manager", "system:cloud-controller-manager"]
  resources:
  - group: coordination.k8s.io
- level: None
  userGroups: ["system:nodes"]
  resources:
  - resources: [nodes/status, pods/status]
- level: None
  users: ["system:kube-controller-manager", "system:cloud-controller-manager"]
  resources:
  - group: "*"
    resources: ["*/status"]
- level: Metadata
  omitStages: [RequestReceived]
)";

using AuditNames = std::array<std::string_view, 4>;
constexpr AuditNames kAuditLevels = {"None", "Metadata", "Request", "RequestResponse"};
constexpr AuditNames kAuditStages = {"RequestReceived", "ResponseStarted", "ResponseComplete", "Panic"};

Error bad_policy(const std::string& why) { return make_error(ErrorCode::kInvalidArgument, why); }

Result<unsigned> index_in(const AuditNames& names, const std::string& name) {
  const auto found = std::ranges::find(names, name);
  if (found != names.end()) return static_cast<unsigned>(found - names.begin());
  std::string message = json::write(name) + " is not one of";
  for (const std::string_view each : names) message.append(" ").append(each);
  return bad_policy(message);
}

constexpr const char* kPolicyShape = R"({"apiVersion":"","kind":"","metadata":{},"omitStages":[""],
  "omitManagedFields":true,"rules":[{"level":"","users":[""],"userGroups":[""],"verbs":[""],"namespaces":[""],
  "nonResourceURLs":[""],"omitStages":[""],"omitManagedFields":true,
  "resources":[{"group":"","resources":[""],"resourceNames":[""]}]}]})";

Result<AuditPolicy::Rule> read_audit_rule(const json::Value& given, const json::Value& policy) {
  const auto texts = [](const json::Value& in, const char* key) {
    return json::strings_in(json::list_at(in, key));
  };
  AuditPolicy::Rule rule{texts(given, "users"), texts(given, "userGroups"), texts(given, "verbs"),
                         texts(given, "namespaces"), texts(given, "nonResourceURLs")};
  for (const json::Value& each : json::list_at(given, "resources")) {
    rule.resources.push_back(
        {each.get_string("group"), texts(each, "resources"), texts(each, "resourceNames")});
    if (rule.resources.back().resources.empty() && !rule.resources.back().names.empty())
      return bad_policy("using resourceNames requires at least one resource");
  }
  if (!rule.urls.empty() && !(rule.resources.empty() && rule.namespaces.empty()))
    return bad_policy("rules cannot apply to both regular resources and non-resource URLs");
  for (const std::string& url : rule.urls) {
    if (url != "*" && (!url.starts_with('/') || url.find('*') < url.size() - 1))
      return bad_policy("a non-resource URL must begin with '/', and may have '*' only at its end");
  }
  COX_ASSIGN_OR_RETURN(const unsigned level, index_in(kAuditLevels, given.get_string("level")));
  rule.decision.level = static_cast<AuditLevel>(level);
  rule.decision.shows_arguments = rule.decision.level >= AuditLevel::kRequest;
  rule.decision.omits_managed_fields =
      given.get_bool("omitManagedFields", policy.get_bool("omitManagedFields"));
  for (const json::Value* from : {&policy, &given}) {
    for (const std::string& name : texts(*from, "omitStages")) {
      COX_ASSIGN_OR_RETURN(const unsigned stage, index_in(kAuditStages, name));
      rule.decision.omitted_stages |= 1U << stage;
    }
  }
  return rule;
}

bool admits(const AuditPolicy::Texts& list, std::string_view text) {
  return list.empty() || std::ranges::contains(list, text);
}

bool covers_resource(const AuditPolicy::Resources& rule, const Access& access) {
  if ((rule.group != access.group && rule.group != "*") || !admits(rule.names, access.name)) return false;
  return rule.resources.empty() || std::ranges::any_of(rule.resources, [&](std::string_view pattern) {
           if (pattern == "*") return true;
           if (pattern.starts_with("*/"))
             return !access.subresource.empty() && pattern.substr(2) == access.subresource;
           if (!pattern.starts_with(access.resource)) return false;
           pattern.remove_prefix(access.resource.size());
           if (pattern.empty()) return access.subresource.empty();
           return pattern == "/*" || (pattern[0] == '/' && pattern.substr(1) == access.subresource);
         });
}

bool audit_rule_matches(const AuditPolicy::Rule& rule, const UserInfo& user, const Access& access) {
  if (!admits(rule.verbs, access.verb) || !admits(rule.users, user.name)) return false;
  if (!rule.groups.empty() && std::ranges::find_first_of(rule.groups, user.groups) == rule.groups.end())
    return false;
  if (access.resource.empty()) {
    const auto covers = [&](std::string_view url) {
      return url.ends_with('*') ? access.path.starts_with(url.substr(0, url.size() - 1)) : access.path == url;
    };
    return rule.resources.empty() && rule.namespaces.empty() &&
           (rule.urls.empty() || std::ranges::any_of(rule.urls, covers));
  }
  return rule.urls.empty() && admits(rule.namespaces, access.ns) &&
         (rule.resources.empty() || std::ranges::any_of(rule.resources, [&](const auto& each) {
            return covers_resource(each, access);
          }));
}

bool may_carry_credentials(const Access& access) {
  return access.resource.empty() || access.resource == "secrets" || access.resource == "tokenreviews" ||
         access.subresource == "token" || access.subresource == "proxy";
}

bool is_write_of_object(const Access& access) {
  return !access.resource.empty() && (access.verb == "update" || access.verb == "patch" ||
                                      access.verb == "create" || access.verb.starts_with("delete"));
}

constexpr AuditDecision kRoutineWrite{
    .level = AuditLevel::kMetadata,
    .omitted_stages = 1U << static_cast<unsigned>(AuditStage::kRequestReceived),
    .is_routine = true};

}  // namespace

std::string_view name_of(AuditLevel level) { return kAuditLevels[static_cast<std::size_t>(level)]; }
std::string_view name_of(AuditStage stage) { return kAuditStages[static_cast<std::size_t>(stage)]; }

Result<AuditPolicy> AuditPolicy::parse(std::string_view yaml_text) {
  COX_ASSIGN_OR_RETURN(const json::Value given, parse_config_file(yaml_text, kPolicyShape, "policy"));
  if (given.get_string("apiVersion") != "audit.k8s.io/v1" || given.get_string("kind") != "Policy")
    return bad_policy("the file must have apiVersion audit.k8s.io/v1 and kind Policy");
  AuditPolicy policy;
  for (const json::Value& each : json::list_at(given, "rules")) {
    Result<Rule> rule = read_audit_rule(each, given);
    if (!rule.ok())
      return bad_policy("policy.rules[" + std::to_string(policy.rules.size()) + "]: " + rule.error().message);
    policy.rules.push_back(*std::move(rule));
  }
  if (policy.rules.empty())
    return bad_policy("the policy has no rules; to record nothing, write `rules: [{level: None}]`");
  return policy;
}

Result<AuditPolicy> AuditPolicy::make_default() {
  COX_ASSIGN_OR_RETURN(AuditPolicy policy, parse(kDefaultAuditPolicy));
  policy.records_notable_writes = true;
  return policy;
}

AuditDecision AuditPolicy::decide(const UserInfo& user, const Access& access) const {
  for (const Rule& rule : rules) {
    if (!audit_rule_matches(rule, user, access)) continue;
    AuditDecision decision = rule.decision;
    if (decision.level == AuditLevel::kNone && records_notable_writes && is_write_of_object(access))
      return kRoutineWrite;
    if (decision.level > AuditLevel::kMetadata && may_carry_credentials(access))
      decision.level = AuditLevel::kMetadata;
    return decision;
  }
  return {};
}

}  // namespace coxswain::registry
