// A user as the API shows it in reviews, signing requests and admission requests.
#pragma once

#include "libs/common/json/string_list.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Returns an authentication.k8s.io/v1 UserInfo.
inline json::Value user_document(const UserInfo& user) {
  json::Value out = json::Value::object({{"username", user.name}});
  if (user.details != nullptr && !user.details->uid.empty()) out.set("uid", user.details->uid);
  if (!user.groups.empty()) out.set("groups", json::list_of_strings(user.groups));
  if (user.details == nullptr) return out;
  for (const auto& [key, value] : user.details->extra) out["extra"][key].push_back(value);
  return out;
}

}  // namespace coxswain::registry
