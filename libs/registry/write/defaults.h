// A step of the write path (path.h): fills in what the client has left out, and what only the server may set.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// The defaults of the schema and of the kind; uid, timestamps and the like; and the parts that this request
// may not change, as they are stored. Then the kind's prepare functions.
api::ApiResult<void> set_defaults(Attempt& attempt);

// The same after a webhook or a policy has changed the object. The manager of the request does not own what
// they or the server have added.
api::ApiResult<void> set_defaults_again(Attempt& attempt);

// metadata.generation counts the changes of the specification. Call it when the object is complete.
void count_generation(Attempt& attempt);

}  // namespace coxswain::registry
