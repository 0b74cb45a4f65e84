// Requests for the server of an APIService. The api-server has checked the user and the roles. It tells the
// server who the user is in headers, which that server believes because of the certificate of the front
// proxy.
#pragma once

#include "libs/http/client.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// A client with that certificate. `spec`: of the APIService. kUnavailable.
Result<http::ClientOptions> client_of_extension(Core& core, const json::Value& spec);
http::Headers identity_headers(const UserInfo& user);

// Routes a request that matches nothing in the catalogue. True: it is for such a server, and has its handler.
bool route_to_extension(Call& call, const http::Request& head);

}  // namespace coxswain::registry
