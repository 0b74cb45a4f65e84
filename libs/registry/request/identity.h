// The first step of a request: finds out which user sends it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// The user name of an api-server's requests to itself. No client may authenticate with this name.
inline constexpr std::string_view kApiServerUser = "system:apiserver";

struct TokenUser {
  UserInfo user;
  std::vector<std::string> audiences{};  // the requested audiences for which the token is valid
  bool is_external = false;              // this cluster did not issue the token
};

// Returns the user of any kind of bearer token. Fails with 401 if the token is not valid for any of
// `audiences`, and with 429 if that is not known yet. If `audiences` is empty, the token must be valid for
// this cluster's API, and TokenUser::audiences may be empty.
api::ApiResult<TokenUser> user_of_token(Core& core, std::string_view token,
                                        const std::vector<std::string>& audiences);

// Counts a use of a pod's extended token. If the pod should have read a newer token by now, the request's
// audit event says so.
void note_token_age(const Call& call, const UserInfo& user);

// What roles and FlowSchemas see of a client without credentials. Its Call::user stays empty.
const UserInfo& anonymous_user();
bool is_open_to_all(const Core& core, const http::Request& head);

// Sets call.user from the client certificate or a bearer token. Without credentials, only public
// paths such as health and version are allowed (401).
//
// With the header Impersonate-User, the request runs as that user. Fails with 403 if the sender may not
// impersonate the user for the request in call.info (impersonation.h).
api::ApiResult<void> identify(Call& call, const http::Request& head);

}  // namespace coxswain::registry
