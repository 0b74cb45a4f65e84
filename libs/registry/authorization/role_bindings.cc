#include "libs/registry/authorization/role_bindings.h"

#include <algorithm>
#include <mutex>
#include <utility>

#include "libs/common/json/members.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/authorization/rule_cost.h"
#include "libs/store/backup/sha256.h"

namespace coxswain::registry {
namespace {

// The longest valid namespace name. An access review can combine a string of any length with very many
// groups, which would be expensive without this limit.
constexpr std::size_t kMostNamespaceBytes = 63;

std::string role_key(std::string_view ns, std::string_view name) {  // `ns` is empty for a ClusterRole
  return std::string(ns) + "/" + std::string(name);
}

constexpr std::size_t kMostPlainRoleKeyBytes = 80;

// Returns the form of a role_key() that roles_ and roles_by_subject_ use. Each subject of a binding keeps a
// copy, so a long key ends in a hash. It then has one byte more than any plain key, and cannot equal one.
std::string short_role_key(const std::string& key) {
  if (key.size() <= kMostPlainRoleKeyBytes) return key;
  store::Sha256 hash;
  hash.add(key);
  const std::string digest = hash.finish();
  return key.substr(0, kMostPlainRoleKeyBytes + 1 - digest.size()) + digest;
}

// Writes the key of a user ('u') or group ('g') in `ns`, or cluster-wide if `ns` is empty.
const std::string& write_subject_key(std::string& key, char kind, std::string_view ns,
                                     std::string_view name) {
  key.resize(2 + ns.size() + name.size());
  key[0] = kind;
  key[1 + ns.copy(&key[1], ns.size())] = '/';
  name.copy(&key[2 + ns.size()], name.size());
  return key;
}

std::string subject_key(char kind, std::string_view ns, std::string_view name) {
  std::string key;
  return write_subject_key(key, kind, ns, name);
}

std::string subject_of(const json::Value& subject, std::string_view ns) {
  const std::string kind = subject.get_string("kind"), name = subject.get_string("name");
  if (kind == "User") return subject_key('u', ns, name);
  if (kind == "Group") return subject_key('g', ns, name);
  const std::string home = subject.get_string("namespace", std::string(ns));
  return subject_key('u', ns, account_user_name(home, name));
}

// How a user has a role.
struct RoleGrant {
  char kind;  // see subject_key()
  std::string_view subject, role;
  const std::multiset<std::string_view>& bindings;
};

// Each audit event needs this text, so it is built in one buffer.
std::string describe_grant(const RoleGrant& grant) {
  std::string text;
  text.reserve(192);
  const auto add = [&](std::string_view label, std::string_view name, std::string_view ns = {}) {
    text += label;
    json::write_string(name, text);
    if (ns.empty()) return;
    text.back() = '/';
    text.append(ns).push_back('"');
  };
  const std::string_view binding = *grant.bindings.begin();
  const std::size_t slash = binding.find('/');
  text += "RBAC: allowed by ";
  add(slash == 0 ? "ClusterRoleBinding " : "RoleBinding ", binding.substr(slash + 1),
      binding.substr(0, slash));
  add(grant.role.starts_with('/') ? " of ClusterRole " : " of Role ",
      grant.role.substr(grant.role.find('/') + 1));
  constexpr std::string_view kOfAccount = "system:serviceaccount:";
  const std::size_t colon = grant.subject.find(':', kOfAccount.size());
  if (grant.kind == 'u' && grant.subject.starts_with(kOfAccount) && colon != std::string_view::npos)
    add(" to ServiceAccount ", grant.subject.substr(colon + 1),
        grant.subject.substr(0, colon).substr(kOfAccount.size()));
  else
    add(grant.kind == 'u' ? " to User " : " to Group ", grant.subject);
  return text;
}

}  // namespace

void RoleBindings::remove_binding(const std::string& key) {
  const auto found = bindings_.find(key);
  if (found == bindings_.end()) return;
  const std::string short_key = short_role_key(found->second.role);
  for (const std::string& subject : found->second.subjects) {
    const auto roles = roles_by_subject_.find(subject);
    const auto role = roles->second.find(short_key);
    role->second.erase(role->second.find(key));
    if (role->second.empty()) roles->second.erase(role);
    if (roles->second.empty()) roles_by_subject_.erase(roles);
  }
  bindings_.erase(found);
}

void RoleBindings::set(std::string_view resource, std::string_view ns, std::string_view name,
                       const json::Value* object) {
  const std::string key = role_key(ns, name);
  if (!resource.ends_with("bindings")) {
    Role role;
    if (object != nullptr) role.rules = rules_of_role(*object);
    for (const PolicyRule& rule : role.rules) role.texts += texts_of(rule);
    const std::lock_guard lock(mutex_);
    if (object == nullptr)
      roles_.erase(short_role_key(key));
    else
      roles_.insert_or_assign(short_role_key(key), std::move(role));
    return;
  }
  Binding binding;
  if (object != nullptr) {
    const bool of_namespace = object->get_string_path({"roleRef", "kind"}) == "Role";
    binding.role = role_key(of_namespace ? ns : "", object->get_string_path({"roleRef", "name"}));
    for (const json::Value& subject : json::list_at_path(*object, {"subjects"}))
      binding.subjects.push_back(subject_of(subject, ns));
  }
  const std::lock_guard lock(mutex_);
  remove_binding(key);
  if (object == nullptr) return;
  const auto& [stored_key, stored] = *bindings_.emplace(key, std::move(binding)).first;
  const std::string short_key = short_role_key(stored.role);
  for (const std::string& subject : stored.subjects) roles_by_subject_[subject][short_key].insert(stored_key);
}

// Calls `visit` with the rules of each role that the user has, until it returns true. Cluster-wide roles come
// first, and are counted separately: a user who manages a namespace cannot push them over the limit.
template <typename Visit>
bool RoleBindings::any_rules(const UserInfo& user, std::string_view ns, const Visit& visit) const {
  std::string buffer;  // one allocation serves all subjects
  buffer.reserve(128);
  const std::shared_lock lock(mutex_);
  const auto any_in = [&](std::string_view scope) {
    std::size_t roles = 0, texts = 0;
    const auto any_of_subject = [&](char kind, std::string_view name) {
      const auto found = roles_by_subject_.find(write_subject_key(buffer, kind, scope, name));
      if (found == roles_by_subject_.end()) return false;
      for (const auto& [key, bindings] : found->second) {
        if (++roles > kMostRoles) return false;
        const auto role = roles_.find(key);
        if (role == roles_.end() || texts + role->second.texts > kMostTexts) continue;
        texts += role->second.texts;
        const std::string& full_key =
            key.size() <= kMostPlainRoleKeyBytes ? key : bindings_.find(*bindings.begin())->second.role;
        if (visit(role->second.rules, RoleGrant{kind, name, full_key, bindings})) return true;
      }
      return false;
    };
    return any_of_subject('u', user.name) ||
           std::any_of(user.groups.begin(), user.groups.end(),
                       [&](const std::string& group) { return any_of_subject('g', group); });
  };
  return any_in("") || (!ns.empty() && ns.size() <= kMostNamespaceBytes && any_in(ns));
}

bool RoleBindings::allows(const UserInfo& user, const Access& access) const {
  return any_rules(user, access.ns, [&](const std::vector<PolicyRule>& rules, const RoleGrant&) {
    return std::any_of(rules.begin(), rules.end(),
                       [&](const PolicyRule& rule) { return registry::allows(rule, access); });
  });
}

std::string RoleBindings::reason_for(const UserInfo& user, const Access& access) const {
  std::string reason;
  any_rules(user, access.ns, [&](const std::vector<PolicyRule>& rules, const RoleGrant& grant) {
    if (std::any_of(rules.begin(), rules.end(),
                    [&](const PolicyRule& rule) { return registry::allows(rule, access); }))
      reason = describe_grant(grant);
    return !reason.empty();
  });
  return reason;
}

std::vector<PolicyRule> RoleBindings::rules_of(const UserInfo& user, std::string_view ns) const {
  std::vector<PolicyRule> out;
  any_rules(user, ns, [&](const std::vector<PolicyRule>& rules, const RoleGrant&) {
    out.insert(out.end(), rules.begin(), rules.end());
    return false;
  });
  return out;
}

}  // namespace coxswain::registry
