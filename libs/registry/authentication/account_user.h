// A ServiceAccount as a user: its name and its groups.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coxswain::registry {

inline constexpr std::string_view kAccountUserPrefix = "system:serviceaccount:";

inline std::string account_user_name(std::string_view ns, std::string_view account) {
  return std::string(kAccountUserPrefix) + std::string(ns) + ":" + std::string(account);
}

// The result omits "system:authenticated", which all users have, but has room for it.
inline std::vector<std::string> account_groups(std::string_view ns) {
  constexpr std::string_view kAll = "system:serviceaccounts";
  std::vector<std::string> groups;
  groups.reserve(3);
  groups.emplace_back(kAll);
  std::string& of_namespace = groups.emplace_back(kAll.size() + 1 + ns.size(), ':');
  ns.copy(&of_namespace[kAll.copy(of_namespace.data(), kAll.size()) + 1], ns.size());
  return groups;
}

}  // namespace coxswain::registry
