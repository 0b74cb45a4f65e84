// All Roles, ClusterRoles and their bindings, arranged for the question of each request: may this user do
// this? Thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/registry/authorization/access.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

class RoleBindings {
 public:
  // `resource`: "roles", "clusterroles", "rolebindings" or "clusterrolebindings". `object` null: it is
  // deleted.
  void set(std::string_view resource, std::string_view ns, std::string_view name, const json::Value* object);

  // The cost depends on the roles of the user and the user's groups, and users control their number and size.
  // So a request checks at most kMostRoles roles and kMostTexts strings in its namespace, and as many
  // cluster-wide. Roles beyond these limits allow nothing.
  static constexpr std::size_t kMostRoles = 1'000, kMostTexts = 20'000;
  bool allows(const UserInfo& user, const Access& access) const;
  // Everything that the user may do in a namespace; "": in the whole cluster.
  std::vector<PolicyRule> rules_of(const UserInfo& user, std::string_view ns) const;

 private:
  struct Role {
    std::vector<PolicyRule> rules;
    std::size_t texts = 0;  // in all rules
  };
  struct Binding {
    std::string role;                   // see role_key()
    std::vector<std::string> subjects;  // see subject_key()
  };
  template <typename Visit>
  bool any_rules(const UserInfo& user, std::string_view ns, const Visit& visit) const;
  void remove_binding(const std::string& key);  // mutex_ held

  mutable std::shared_mutex mutex_;
  // Guarded by mutex_.
  TextMap<Role> roles_;
  TextMap<Binding> bindings_;
  TextMap<std::map<std::string, std::size_t>> roles_by_subject_;  // with the number of bindings for each role
};

}  // namespace coxswain::registry
