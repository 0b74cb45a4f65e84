// Forwards requests to the server of an APIService, after authentication and authorization. The api-server
// names the user in headers, which that server trusts because of the front proxy's certificate.
#pragma once

#include "libs/http/client.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Returns the options of a client with the front proxy's certificate, or kUnavailable. `spec` is the
// APIService's spec.
Result<http::ClientOptions> client_of_extension(Core& core, const json::Value& spec);
http::Headers identity_headers(const UserInfo& user);

// Routes a request that matches nothing in the catalogue. Returns true, and sets the handler, if the request
// is for the server of an APIService.
bool route_to_extension(Call& call, const http::Request& head);

}  // namespace coxswain::registry
