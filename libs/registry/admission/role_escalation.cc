// Users can grant only the permissions that they have themselves, unless they have the verb "escalate" or
// "bind" for the role.
#include <algorithm>

#include "libs/api/rules/selector.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/identity.h"
#include "libs/common/json/members.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kGroup = "rbac.authorization.k8s.io";

std::string refusal(const Operation& operation, const PolicyRule& rule) {
  constexpr std::size_t kShownBytes = 2048;
  return "user \"" + operation.user->name +
         "\" is attempting to grant RBAC permissions not currently held: " +
         json::write_start(to_json(rule), kShownBytes);
}

bool has_changed(const Operation& operation, std::initializer_list<std::string_view> member) {
  const json::Value* before = operation.old == nullptr ? nullptr : operation.old->find_path(member);
  const json::Value* after = operation.object.find_path(member);
  return before == nullptr || after == nullptr ? before != after : !(*before == *after);
}

std::string check_rules(AdmissionView& around, const Operation& operation,
                        const std::vector<PolicyRule>& granted) {
  const std::vector<PolicyRule> owned = around.rules_of_user(operation.ns);
  const PolicyRule* const missing = find_uncovered(owned, granted);
  return missing == nullptr ? std::string() : refusal(operation, *missing);
}

std::string identity_of_rule(const json::Value& rule) {
  std::string identity;
  json::write_identity(rule, identity);
  return identity;
}

// The controller-manager has "escalate" only to copy rules into the ClusterRoles that aggregate them. With
// any other change, it could give itself all permissions.
std::string check_aggregation(AdmissionView& around, const Operation& operation) {
  if (operation.old == nullptr || operation.old->find("aggregationRule") == nullptr ||
      has_changed(operation, {"aggregationRule"}) || has_changed(operation, {"metadata", "labels"}))
    return "the controller-manager may change only the rules of a ClusterRole that has an aggregationRule";
  if (!around.is_on_worker()) {
    around.continue_on_worker();
    return {};
  }
  std::vector<api::LabelSelector> selectors;
  for (const json::Value& selector :
       json::list_at_path(*operation.old, {"aggregationRule", "clusterRoleSelectors"})) {
    if (auto parsed = api::LabelSelector::from_json(selector); parsed.ok())
      selectors.push_back(*std::move(parsed));
  }
  TextSet unexplained;
  for (const json::Value& rule : json::list_at(operation.object, "rules"))
    unexplained.insert(identity_of_rule(rule));
  const auto explain = [&](const json::Value& role) {
    for (const json::Value& rule : json::list_at(role, "rules")) unexplained.erase(identity_of_rule(rule));
  };
  explain(*operation.old);
  // The controller has all ClusterRoles in its memory, too.
  around.visit(
      kGroup, "clusterroles", "", {.objects = 1'000'000, .bytes = SIZE_MAX}, [&](const json::Value& role) {
        const json::Value* labels = role.find_path({"metadata", "labels"});
        if (std::ranges::any_of(selectors, [&](const auto& selector) { return selector.matches(labels); }))
          explain(role);
      });
  if (unexplained.empty()) return {};
  return "the controller-manager may add only the rules of the ClusterRoles that the aggregationRule selects";
}

std::string check_role(AdmissionView& around, const Operation& operation) {
  // A label change counts too, because labels can aggregate the rules into other ClusterRoles.
  if (!has_changed(operation, {"rules"}) && !has_changed(operation, {"aggregationRule"}) &&
      !has_changed(operation, {"metadata", "labels"}))
    return {};
  if (operation.user->name == pki::kControllerManagerUser && operation.resource == "clusterroles") {
    if (std::string why = check_aggregation(around, operation); !why.empty()) return why;
  }
  if (around.user_may({.verb = "escalate",
                       .group = kGroup,
                       .resource = operation.resource,
                       .ns = operation.ns,
                       .name = operation.name}))
    return {};
  std::vector<PolicyRule> granted = rules_of_role(operation.object);
  if (operation.object.find("aggregationRule") != nullptr)  // the aggregated rules are not known yet
    granted.push_back({{"*"}, {"*"}, {"*"}, {}, {}});
  return check_rules(around, operation, granted);
}

std::string check_binding(AdmissionView& around, const Operation& operation) {
  if (!has_changed(operation, {"subjects"}) && !has_changed(operation, {"roleRef"})) return {};
  // It could otherwise empty an aggregated role, bind it to a user, and fill it again.
  if (operation.user->name == pki::kControllerManagerUser)
    return "the controller-manager may not change whom a role is bound to";
  const std::string name = operation.object.get_string_path({"roleRef", "name"});
  const bool of_namespace = operation.object.get_string_path({"roleRef", "kind"}) == "Role";
  const std::string_view roles = of_namespace ? "roles" : "clusterroles";
  if (around.user_may({.verb = "bind", .group = kGroup, .resource = roles, .ns = operation.ns, .name = name}))
    return {};
  const json::Value* role = around.find(kGroup, roles, of_namespace ? operation.ns : "", name);
  if (role == nullptr) return std::string(roles) + " \"" + name + "\" not found";
  return check_rules(around, operation, rules_of_role(*role));
}

std::string check(AdmissionView& around, const Operation& operation) {
  if (operation.group != kGroup || operation.action == Action::kDelete) return {};
  return operation.resource.ends_with("bindings") ? check_binding(around, operation)
                                                  : check_role(around, operation);
}

}  // namespace

AdmissionPlugin role_escalation() { return {.name = "", .order = 130, .validate = check}; }

}  // namespace coxswain::registry
