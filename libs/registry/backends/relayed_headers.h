// Decides which headers the api-server forwards between a client and another server. Pure.
#pragma once

#include "libs/http/server.h"

namespace coxswain::registry {

// Drops the client's credentials and identity headers, because any user may own the backend. An empty value
// keeps the HTTP client from adding that header itself.
http::Headers headers_for_backend(const http::Request& request, bool upgrades);

// Browsers cannot set headers for a WebSocket, so clients put their token among its protocols. This removes
// it.
std::string without_token(const std::string& protocols);

// Drops hop-by-hop headers, malformed headers, and headers that allow other sites to use the API.
http::Headers headers_for_client(const http::Headers& answer, bool upgrades);

}  // namespace coxswain::registry
