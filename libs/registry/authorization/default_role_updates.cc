#include "libs/registry/authorization/default_role_updates.h"

#include <algorithm>

#include "libs/common/json/members.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/kinds/rbac/default_roles.h"

namespace coxswain::registry {
namespace {

constexpr const char* kAutoupdate = "rbac.authorization.kubernetes.io/autoupdate";

bool is_protected(const json::Value& known) {
  return known.get_string_path({"metadata", "annotations", kAutoupdate}) == "false";
}

// Returns whether it has changed the role.
bool remove_retired_rules(json::Value& role) {
  json::Value* rules = role.find("rules");
  if (rules == nullptr || !rules->is_array()) return false;
  std::size_t removed = 0;
  for (const json::Value& retired : retired_rules(role.get_string_path({"metadata", "name"})))
    removed += std::erase(rules->as_array(), retired);
  return removed > 0;
}

// Each of these functions adds what is missing, and returns whether it has changed the object.

bool add_texts(json::Value& object, const json::Value& wanted, const char* part) {
  bool added = false;
  const json::Value* texts = wanted.find_path({"metadata", part});
  if (texts == nullptr) return false;
  for (const json::Member& text : texts->as_object()) {
    if (object.find_path({"metadata", part, text.first}) != nullptr) continue;
    object["metadata"][part].set(text.first, text.second);
    added = true;
  }
  return added;
}

bool add_labels_and_annotations(json::Value& object, const json::Value& wanted) {
  const bool labels = add_texts(object, wanted, "labels");
  return add_texts(object, wanted, "annotations") || labels;
}

bool add_rules(json::Value& role, const json::Value& wanted) {
  if (json::list_at(role, "rules") == json::list_at(wanted, "rules"))
    return false;  // saves time at each start
  const std::vector<PolicyRule> owned = rules_of_role(role);
  bool added = false;
  for (const PolicyRule& rule : rules_of_role(wanted)) {
    if (find_uncovered(owned, {rule}) == nullptr) continue;
    role["rules"].push_back(to_json(rule));
    added = true;
  }
  return added;
}

// Also removes the aggregationRule if the default role has none, because a controller would replace the
// role's own rules.
bool add_selectors(json::Value& role, const json::Value& wanted) {
  if (wanted.find("aggregationRule") == nullptr) return role.erase("aggregationRule");
  const auto selectors_of = [](const json::Value& from) -> const json::Array& {
    return json::list_at_path(from, {"aggregationRule", "clusterRoleSelectors"});
  };
  bool added = false;
  for (const json::Value& selector : selectors_of(wanted)) {
    const json::Array& known = selectors_of(role);
    if (std::ranges::contains(known, selector)) continue;
    role["aggregationRule"]["clusterRoleSelectors"].push_back(selector);
    added = true;
  }
  return added;
}

// Compares subjects or roleRefs. An empty string equals a missing member.
bool is_same(const json::Value& a, const json::Value& b) {
  constexpr const char* kMembers[] = {"apiGroup", "kind", "namespace", "name"};
  return std::all_of(std::begin(kMembers), std::end(kMembers),
                     [&](const char* member) { return a.get_string(member) == b.get_string(member); });
}

bool add_subjects(json::Value& binding, const json::Value& wanted) {
  bool added = false;
  for (const json::Value& subject : json::list_at(wanted, "subjects")) {
    const json::Array& known = json::list_at(binding, "subjects");
    if (std::any_of(known.begin(), known.end(),
                    [&](const json::Value& one) { return is_same(one, subject); }))
      continue;
    binding["subjects"].push_back(subject);
    added = true;
  }
  return added;
}

}  // namespace

std::optional<json::Value> update_default_role(const json::Value& known, const json::Value& wanted) {
  if (is_protected(known)) return std::nullopt;
  json::Value role = known;
  bool changed = add_labels_and_annotations(role, wanted);
  changed |= remove_retired_rules(role);
  changed |= add_rules(role, wanted);
  changed |= add_selectors(role, wanted);
  if (!changed) return std::nullopt;
  return role;
}

std::optional<json::Value> update_default_binding(const json::Value& known, const json::Value& wanted) {
  if (is_protected(known)) return std::nullopt;
  const json::Value* role = known.find("roleRef");
  if (role == nullptr || !is_same(*role, *wanted.find("roleRef"))) return wanted;
  json::Value binding = known;
  bool changed = add_labels_and_annotations(binding, wanted);
  changed |= add_subjects(binding, wanted);
  if (!changed) return std::nullopt;
  return binding;
}

}  // namespace coxswain::registry
