// A step of a request: unpacks its body.
#pragma once

#include <cstddef>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Returns the size limit of the request's body. It depends only on the headers.
std::size_t max_body_bytes(const Call& call);

// Decompresses a gzipped body in place. Fails with 400, 413, 415 or 429.
api::ApiResult<void> unpack_body(Call& call);

}  // namespace coxswain::registry
