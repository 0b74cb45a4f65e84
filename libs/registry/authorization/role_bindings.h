// An index of all Roles, ClusterRoles and their bindings, for authorizing requests. Thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <set>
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
  // `resource` is "roles", "clusterroles", "rolebindings" or "clusterrolebindings". A null `object` means a
  // deletion.
  void set(std::string_view resource, std::string_view ns, std::string_view name, const json::Value* object);

  // The cost depends on the roles of the user and the user's groups, and users control their number and size.
  // So a request checks at most kMostRoles roles and kMostTexts strings in its namespace, and as many
  // cluster-wide. Roles beyond these limits allow nothing.
  static constexpr std::size_t kMostRoles = 1'000, kMostTexts = 20'000;
  bool allows(const UserInfo& user, const Access& access) const;
  // Names a binding that allows the access, in the words of Kubernetes. Empty if there is none.
  std::string reason_for(const UserInfo& user, const Access& access) const;
  // Returns the user's rules in `ns`, or cluster-wide if `ns` is empty.
  std::vector<PolicyRule> rules_of(const UserInfo& user, std::string_view ns) const;

 private:
  struct Role {
    std::vector<PolicyRule> rules;
    std::size_t texts = 0;  // the sum of texts_of() over all rules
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
  // For each subject, its bindings to each role. The views refer to the keys of bindings_.
  TextMap<std::map<std::string, std::multiset<std::string_view>>> roles_by_subject_;
};

}  // namespace coxswain::registry
