// Claims: things that only one object of the cluster can have, and of which there is a limited number, such
// as cluster IPs and node ports. Each is a key of its own in the store.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Allocates the values that the client has left unset. Fails with 422 if a requested value is taken or no
// value is free.
api::ApiResult<void> allocate(Attempt& attempt);

// A step of the write path (path.h): takes new claims and gives back old ones, in the transaction of the
// object itself. So a crash or a race can neither lose a claim nor give it to two objects.
api::ApiResult<void> take_claims(Attempt& attempt);

}  // namespace coxswain::registry
