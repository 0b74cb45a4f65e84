// A step of a request: unpacks its body.
#pragma once

#include <cstddef>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// How large the body of such a request may be. Known when its headers are here.
std::size_t max_body_bytes(const Call& call);

// Decompresses a gzipped body in place. Fails with 400, 413 or 415.
api::ApiResult<void> unpack_body(Call& call);

}  // namespace coxswain::registry
