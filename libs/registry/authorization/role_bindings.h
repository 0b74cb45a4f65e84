// An index of all Roles, ClusterRoles and their bindings, for authorizing requests. Thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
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
  RoleBindings();
  ~RoleBindings();

  // The differences between two revisions of the store. Each object may occur once.
  class Changes {
   public:
    Changes();
    ~Changes();
    // `resource` is "roles", "clusterroles", "rolebindings" or "clusterrolebindings". A null `object` means a
    // deletion.
    void add(std::string_view resource, std::string_view ns, std::string_view name,
             const json::Value* object);

   private:
    friend class RoleBindings;
    struct Lists;
    const std::unique_ptr<Lists> lists_;
  };
  // Moves the changes into the index. While it does, no user has a permission that neither revision grants,
  // such as that of a new binding to the old rules of a role. Call it from one thread at a time.
  void apply(Changes& changes);
  // Applies a single change.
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
  struct Index;
  mutable std::shared_mutex mutex_;
  const std::unique_ptr<Index> index_;  // guarded by mutex_
};

}  // namespace coxswain::registry
