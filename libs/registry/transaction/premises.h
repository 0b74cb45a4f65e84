// What admission has relied on for the requests of a transaction: objects such as Namespaces and policies,
// permissions, and the room in the store. The sender can delay its commit, and must not get past
// a change that an administrator makes meanwhile. Call each function before the read that it describes.
// Thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "libs/registry/authorization/role_bindings.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class Premises {
 public:
  // `store` has only committed objects.
  Premises(const store::Store& store, const RoleBindings& roles) : store_(store), roles_(roles) {}

  void add_object(const std::string& key);
  void add_list(const std::string& prefix, std::size_t limit);
  void add_permission(const UserInfo& user, const Access& access);
  void add_rules(const UserInfo& user, std::string_view ns);
  void add_room();
  // A number that must not change. `read` gets the store of committed objects.
  void add_number(std::string name, std::function<std::int64_t(const store::Store&)> read);

  bool still_hold() const;
  std::size_t bytes() const;  // of memory

 private:
  using Read = std::function<std::uint64_t()>;
  struct Premise {
    Read read;
    std::uint64_t value = 0;
  };
  void add(std::string name, Read read);
  // Returns a number for the user, and a copy that lives as long as the premises.
  std::pair<std::size_t, const UserInfo*> remember(const UserInfo& user);

  const store::Store& store_;
  const RoleBindings& roles_;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::map<std::string, Premise> premises_;
  std::deque<UserInfo> users_;
  bool has_changed_ = false;  // two requests have seen different values
  std::size_t bytes_ = 0;
};

}  // namespace coxswain::registry
