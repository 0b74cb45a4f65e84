#include "libs/registry/authorization/role_bindings.h"

#include <algorithm>
#include <mutex>
#include <span>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/authorization/bound_subject.h"
#include "libs/registry/authorization/rule_cost.h"
#include "libs/store/backup/sha256.h"

namespace coxswain::registry {
namespace {

std::string role_key(std::string_view ns, std::string_view name) {  // `ns` is empty for a ClusterRole
  return std::string(ns) + "/" + std::string(name);
}

constexpr std::size_t kMostPlainRoleKeyBytes = 80;

// Returns the form of a role_key() that the index uses. It is compared for each subject of a binding, so a
// long key ends in a hash. It then has one byte more than any plain key, and cannot equal one.
std::string short_role_key(const std::string& key) {
  if (key.size() <= kMostPlainRoleKeyBytes) return key;
  store::Sha256 hash;
  hash.add(key);
  const std::string digest = hash.finish();
  return key.substr(0, kMostPlainRoleKeyBytes + 1 - digest.size()) + digest;
}

// A Bloom filter of resources, with which a request skips most roles and rules without reading their strings.
using ResourceBits = std::uint64_t;
constexpr ResourceBits kPathBit = ResourceBits{1} << 63;

ResourceBits bit_of_resource(std::string_view resource) {
  return ResourceBits{1} << fnv1a_64(resource.substr(0, resource.find('/'))) % 63;
}

ResourceBits bit_of_access(const Access& access) {
  return access.path.empty() ? bit_of_resource(access.resource) : kPathBit;
}

ResourceBits bits_of_rule(const PolicyRule& rule) {
  ResourceBits bits = rule.paths.empty() ? 0 : kPathBit;
  for (const std::string& resource : rule.resources)
    bits |= resource.starts_with('*') ? ~kPathBit : bit_of_resource(resource);
  return bits;
}

struct RoleRules {
  bool allow(const Access& access, ResourceBits bit) const {
    return (bits & bit) != 0 && std::ranges::any_of(rules, [&](const auto& rule) {
             return (rule.first & bit) != 0 && allows(rule.second, access);
           });
  }

  ResourceBits bits = 0;  // of all rules
  std::size_t texts = 0;  // the sum of texts_of() over all rules
  std::vector<std::pair<ResourceBits, PolicyRule>> rules;
};

RoleRules index_rules(const json::Value& role) {
  RoleRules out;
  for (PolicyRule& rule : rules_of_role(role)) {
    const ResourceBits bits = bits_of_rule(rule);
    out.bits |= bits;
    out.texts += texts_of(rule);
    out.rules.emplace_back(bits, std::move(rule));
  }
  return out;
}

// A role stays in the index while it has rules, or while a binding refers to it.
struct IndexedRole {
  RoleRules content;
  std::string key;             // see role_key()
  std::string_view short_key;  // refers to its key in the index
  std::size_t bindings = 0;
};

// All api-servers must visit roles in the same order, so that their limits cut off the same roles.
struct ByRoleKey {
  bool operator()(const IndexedRole* a, const IndexedRole* b) const { return a->short_key < b->short_key; }
};

// For each subject, the keys of its bindings to each role.
using RolesBySubject = TextMap<std::map<const IndexedRole*, std::set<std::string_view>, ByRoleKey>>;

// The subjects of the ClusterRoleBindings, or of the RoleBindings of one namespace.
struct BindingScope {
  RolesBySubject users, groups;
};

struct IndexedBinding {
  IndexedRole* role = nullptr;
  std::vector<BoundSubject> subjects;
};

struct ChangedBinding {
  std::string ns, key;
  std::string role{};  // its role_key(); empty if the binding is deleted
  std::vector<BoundSubject> subjects{};
  std::size_t cost = 0;           // grows with its old and new subjects
  bool has_changed_role = false;  // the role of its old version changes, too
};

// How a user has a role.
struct RoleGrant {
  bool is_group;
  std::string_view subject;
  const IndexedRole& role;
  const std::set<std::string_view>& bindings;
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
  add(grant.role.key.starts_with('/') ? " of ClusterRole " : " of Role ",
      std::string_view(grant.role.key).substr(grant.role.key.find('/') + 1));
  constexpr std::string_view kOfAccount = "system:serviceaccount:";
  const std::size_t colon = grant.subject.find(':', kOfAccount.size());
  if (!grant.is_group && grant.subject.starts_with(kOfAccount) && colon != std::string_view::npos)
    add(" to ServiceAccount ", grant.subject.substr(colon + 1),
        grant.subject.substr(0, colon).substr(kOfAccount.size()));
  else
    add(grant.is_group ? " to Group " : " to User ", grant.subject);
  return text;
}

template <typename Visit>
bool any_grant_in(const BindingScope& scope, const UserInfo& user, const Visit& visit) {
  std::size_t roles = 0, texts = 0;
  const auto any_of_subject = [&](bool is_group, std::string_view name) {
    const RolesBySubject& subjects = is_group ? scope.groups : scope.users;
    const auto found = subjects.empty() ? subjects.end() : subjects.find(name);
    if (found == subjects.end()) return false;
    for (const auto& [role, bindings] : found->second) {
      if (++roles > RoleBindings::kMostRoles) return false;
      if (texts + role->content.texts > RoleBindings::kMostTexts) continue;
      texts += role->content.texts;
      if (visit(RoleGrant{is_group, name, *role, bindings})) return true;
    }
    return false;
  };
  return any_of_subject(false, user.name) || std::ranges::any_of(user.groups, [&](const std::string& group) {
           return any_of_subject(true, group);
         });
}

}  // namespace

struct RoleBindings::Index {
  IndexedRole& role_at(const std::string& key) {
    auto& [short_key, role] = *roles.try_emplace(short_role_key(key), IndexedRole{.key = key}).first;
    role.short_key = short_key;
    return role;
  }

  void drop_if_unused(const IndexedRole& role) {
    if (role.bindings == 0 && role.content.rules.empty()) roles.erase(roles.find(role.short_key));
  }

  BindingScope& scope_at(const std::string& ns) { return ns.empty() ? cluster : namespaces[ns]; }

  void add_binding(const std::string& ns, const std::string& key, IndexedBinding binding) {
    const auto& [stored_key, stored] = *bindings.emplace(key, std::move(binding)).first;
    ++stored.role->bindings;
    BindingScope& scope = scope_at(ns);
    for (const BoundSubject& subject : stored.subjects)
      (subject.is_group ? scope.groups : scope.users)[subject.name][stored.role].insert(stored_key);
  }

  void remove_binding(const std::string& ns, const std::string& key) {
    const auto found = bindings.find(key);
    if (found == bindings.end()) return;
    IndexedRole& role = *found->second.role;
    BindingScope& scope = scope_at(ns);
    for (const BoundSubject& subject : found->second.subjects) {
      RolesBySubject& subjects = subject.is_group ? scope.groups : scope.users;
      const auto owned = subjects.find(subject.name);
      const auto grant = owned->second.find(&role);
      grant->second.erase(key);
      if (grant->second.empty()) owned->second.erase(grant);
      if (owned->second.empty()) subjects.erase(owned);
    }
    if (scope.users.empty() && scope.groups.empty()) namespaces.erase(ns);
    bindings.erase(found);
    --role.bindings;
    drop_if_unused(role);
  }

  void replace_binding(ChangedBinding& binding) {
    remove_binding(binding.ns, binding.key);
    if (!binding.role.empty())
      add_binding(binding.ns, binding.key, {&role_at(binding.role), std::move(binding.subjects)});
  }

  void swap_rules(const std::string& key, RoleRules& content) {
    IndexedRole& role = role_at(key);
    std::swap(role.content, content);
    drop_if_unused(role);
  }

  // Calls `visit` for each role that the user has, until it returns true. Cluster-wide roles come first, and
  // are counted separately: a user who manages a namespace cannot push them over the limit.
  template <typename Visit>
  bool any_grant(const UserInfo& user, std::string_view ns, const Visit& visit) const {
    if (any_grant_in(cluster, user, visit)) return true;
    const auto scope = namespaces.find(ns);
    return scope != namespaces.end() && any_grant_in(scope->second, user, visit);
  }

  TextMap<IndexedRole> roles;  // by short_role_key()
  TextMap<IndexedBinding> bindings;
  BindingScope cluster;
  TextMap<BindingScope> namespaces;
};

RoleBindings::RoleBindings() : index_(std::make_unique<Index>()) {}
RoleBindings::~RoleBindings() = default;

struct RoleBindings::Changes::Lists {
  TextMap<RoleRules> roles;  // by role_key()
  std::vector<ChangedBinding> bindings;
};

RoleBindings::Changes::Changes() : lists_(std::make_unique<Lists>()) {}
RoleBindings::Changes::~Changes() = default;

void RoleBindings::Changes::add(std::string_view resource, std::string_view ns, std::string_view name,
                                const json::Value* object) {
  if (!resource.ends_with("bindings")) {
    lists_->roles[role_key(ns, name)] = object != nullptr ? index_rules(*object) : RoleRules();
    return;
  }
  ChangedBinding& binding =
      lists_->bindings.emplace_back(ChangedBinding{std::string(ns), role_key(ns, name)});
  if (object == nullptr) return;
  const bool of_namespace = object->get_string_path({"roleRef", "kind"}) == "Role";
  binding.role = role_key(of_namespace ? ns : "", object->get_string_path({"roleRef", "name"}));
  for (const json::Value& subject : json::list_at_path(*object, {"subjects"}))
    binding.subjects.push_back(bound_subject(subject, ns));
  std::ranges::sort(binding.subjects);
  binding.subjects.erase(std::unique(binding.subjects.begin(), binding.subjects.end()),
                         binding.subjects.end());
}

// The roles and the small bindings change under one lock. Large bindings would hold that lock for too long,
// so they follow one by one. If their old role changes, they grant nothing in between.
void RoleBindings::apply(Changes& changes) {
  constexpr std::size_t kMostSubjectsAtOnce = 20'000;
  auto& [roles, bindings] = *changes.lists_;
  for (ChangedBinding& binding : bindings) {
    binding.cost = 1 + binding.subjects.size();
    const auto old = index_->bindings.find(binding.key);  // only this thread changes the index
    if (old == index_->bindings.end()) continue;
    binding.cost += old->second.subjects.size();
    binding.has_changed_role = roles.contains(old->second.role->key);
  }
  std::ranges::sort(bindings, {}, &ChangedBinding::cost);
  std::size_t small = 0;
  for (std::size_t cost = 0; small < bindings.size(); ++small) {
    cost += bindings[small].cost;
    if (cost > kMostSubjectsAtOnce) break;
  }
  const std::span<ChangedBinding> large = std::span(bindings).subspan(small);
  for (const ChangedBinding& binding : large) {
    if (!binding.has_changed_role) continue;
    const std::lock_guard lock(mutex_);
    index_->remove_binding(binding.ns, binding.key);
  }
  {
    const std::lock_guard lock(mutex_);
    // In this order, an exception leaves no binding with the wrong rules.
    for (const ChangedBinding& binding : std::span(bindings).first(small))
      index_->remove_binding(binding.ns, binding.key);
    for (auto& [key, content] : roles) index_->swap_rules(key, content);
    for (ChangedBinding& binding : std::span(bindings).first(small)) index_->replace_binding(binding);
  }
  for (ChangedBinding& binding : large) {
    const std::lock_guard lock(mutex_);
    index_->replace_binding(binding);
  }
}

void RoleBindings::set(std::string_view resource, std::string_view ns, std::string_view name,
                       const json::Value* object) {
  Changes changes;
  changes.add(resource, ns, name, object);
  apply(changes);
}

bool RoleBindings::allows(const UserInfo& user, const Access& access) const {
  const ResourceBits bit = bit_of_access(access);
  const std::shared_lock lock(mutex_);
  return index_->any_grant(user, access.ns,
                           [&](const RoleGrant& grant) { return grant.role.content.allow(access, bit); });
}

std::string RoleBindings::reason_for(const UserInfo& user, const Access& access) const {
  const ResourceBits bit = bit_of_access(access);
  std::string reason;
  const std::shared_lock lock(mutex_);
  index_->any_grant(user, access.ns, [&](const RoleGrant& grant) {
    if (grant.role.content.allow(access, bit)) reason = describe_grant(grant);
    return !reason.empty();
  });
  return reason;
}

std::vector<PolicyRule> RoleBindings::rules_of(const UserInfo& user, std::string_view ns) const {
  std::vector<PolicyRule> out;
  const std::shared_lock lock(mutex_);
  index_->any_grant(user, ns, [&](const RoleGrant& grant) {
    for (const auto& [bits, rule] : grant.role.content.rules) out.push_back(rule);
    return false;
  });
  return out;
}

}  // namespace coxswain::registry
