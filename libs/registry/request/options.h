// A step of a request: reads in which format the client wants the answer, and whether it is a dry run.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Whether to pretty-print the response, as for browsers and curl. This also applies to errors, so it is
// decided before the first step.
bool wants_pretty(const http::Request& head);

// Fails with 406 or 422.
api::ApiResult<void> read_options(Call& call, const http::Request& head);

}  // namespace coxswain::registry
