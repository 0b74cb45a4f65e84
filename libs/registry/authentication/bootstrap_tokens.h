// Bootstrap tokens, with which new nodes ask for their certificates. Each has a Secret in kube-system.
// Source: Kubernetes documentation, "Authenticating with Bootstrap Tokens".
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// `token` has the form of pki::is_bootstrap_token(), and `stored` is the text of the Secret with its id.
// nullopt: the token is not valid. The id is public, so the text is parsed only for a client that knows the
// rest of the token. Pure.
std::optional<UserInfo> bootstrap_user(std::string_view token, std::string_view stored,
                                       std::int64_t now_unix_ms);

}  // namespace coxswain::registry
