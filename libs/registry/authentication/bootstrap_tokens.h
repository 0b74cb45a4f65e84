// Bootstrap tokens, with which new nodes ask for their certificates. Each has a Secret in kube-system.
// Source: Kubernetes documentation, "Authenticating with Bootstrap Tokens".
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// `token` has the form of pki::is_bootstrap_token(), and `secret` is the one with its id. nullopt: the token
// is not valid. Pure.
std::optional<UserInfo> bootstrap_user(std::string_view token, const json::Value& secret,
                                       std::int64_t now_unix_ms);

}  // namespace coxswain::registry
