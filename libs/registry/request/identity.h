// The first step of a request: finds out which user sends it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// The user name of an api-server's requests to itself. No client is let in with this name.
inline constexpr std::string_view kApiServerUser = "system:apiserver";

struct TokenUser {
  UserInfo user;
  std::vector<std::string> audiences;  // the requested audiences for which the token is valid
};
// The user of a ServiceAccount's token that is meant for one of these audiences; nullopt: it is not valid.
std::optional<TokenUser> user_of_token(Core& core, std::string_view token,
                                       const std::vector<std::string>& audiences);

// Fills in call.user from the client certificate, or from the token of a ServiceAccount. Without them, only
// health and version may be asked for (401).
//
// With the header Impersonate-User, the request is that of another user: 403 when its sender may not do that.
api::ApiResult<void> identify(Call& call, const http::Request& head);

}  // namespace coxswain::registry
