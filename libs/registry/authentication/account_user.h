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

// The result omits "system:authenticated", which all users have.
inline std::vector<std::string> account_groups(std::string_view ns) {
  return {"system:serviceaccounts", "system:serviceaccounts:" + std::string(ns)};
}

}  // namespace coxswain::registry
