// The user or group that a subject of a RoleBinding or ClusterRoleBinding stands for. Pure.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "libs/common/json/json.h"
#include "libs/registry/authentication/account_user.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

struct BoundSubject {
  bool is_group = false;
  std::string name;

  auto operator<=>(const BoundSubject&) const = default;
  bool includes(const UserInfo& user) const {
    return is_group ? std::ranges::contains(user.groups, name) : user.name == name;
  }
};

// `ns` is the namespace of the binding.
inline BoundSubject bound_subject(const json::Value& subject, std::string_view ns) {
  const std::string kind = subject.get_string("kind"), name = subject.get_string("name");
  if (kind == "User" || kind == "Group") return {kind == "Group", name};
  return {false, account_user_name(subject.get_string("namespace", std::string(ns)), name)};
}

}  // namespace coxswain::registry
