// A step of a request: finds its kind, and the function that handles it.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Sets resource, strategy and handler from call.info. Fails with 404 or 405, or with 503 while the server
// starts.
api::ApiResult<void> find_route(Call& call, const http::Request& head);

}  // namespace coxswain::registry
