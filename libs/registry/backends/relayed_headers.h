// Decides which headers the api-server forwards between a client and another server. Pure.
#pragma once

#include "libs/http/server.h"

namespace coxswain::registry {

// Without the credentials of the client and its identity headers: any user may own the other server. An empty
// value keeps the HTTP client from adding that header itself.
http::Headers headers_for_backend(const http::Request& request, bool upgrades);

// Drops the headers that belong to one connection, that are malformed, or that allow other sites to use the
// API.
http::Headers headers_for_client(const http::Headers& answer, bool upgrades);

}  // namespace coxswain::registry
