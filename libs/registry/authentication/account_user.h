// A ServiceAccount as a user: its name and its groups.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

inline constexpr std::string_view kAccountUserPrefix = "system:serviceaccount:";

inline std::string account_user_name(std::string_view ns, std::string_view account) {
  return std::string(kAccountUserPrefix) + std::string(ns) + ":" + std::string(account);
}

// Returns the namespace and the name of a ServiceAccount, or empty strings for another user.
inline std::pair<std::string_view, std::string_view> split_account_user(std::string_view user) {
  const std::string_view rest =
      user.starts_with(kAccountUserPrefix) ? user.substr(kAccountUserPrefix.size()) : "";
  const std::size_t colon = rest.find(':');
  if (colon == std::string_view::npos || colon == 0 || colon + 1 == rest.size() || colon != rest.rfind(':'))
    return {};
  return {rest.substr(0, colon), rest.substr(colon + 1)};
}

// Returns the node that the token of a ServiceAccount is bound to, itself or through its pod, or "".
inline std::string_view node_of_account(const UserInfo& user) {
  if (user.details == nullptr || split_account_user(user.name).first.empty()) return {};
  std::string_view node;
  int count = 0;
  for (const auto& [key, value] : user.details->extra) {
    if (key != "authentication.kubernetes.io/node-name") continue;
    node = value;
    ++count;
  }
  return count == 1 ? node : std::string_view();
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
