// Keeps the RoleBindings of this api-server in sync with those in the store, even when another api-server
// changes them.
#pragma once

#include "libs/common/base/result.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/authorization/role_bindings.h"
#include "libs/registry/system/prefix_follower.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class RoleWatch {
 public:
  // Both arguments must outlive this object.
  RoleWatch(store::Store& store, RoleBindings& roles);

  // Reads all changes. Call it before the first request is served, and not after start().
  Result<void> read();
  void start() { follower_.start(); }
  void stop() { follower_.stop(); }

 private:
  // Returns false if changes are left, because those of a namespace, or all large ones, exceed `most_bytes`.
  Result<bool> read_some(std::size_t most_bytes);
  Result<PrefixFollower::Next> look();

  store::Store& store_;
  RoleBindings& roles_;
  TextMap<store::EntryPtr> known_;  // the version that `roles_` has, or null; by the key in the store
  PrefixFollower follower_;         // last, because its thread uses the other members
};

}  // namespace coxswain::registry
