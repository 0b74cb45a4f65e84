// A step of the write path (path.h): checks the object.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Validates the object against the rules of metadata, the schema and the kind (422), then runs the validating
// admission plugins (403). Unset addresses are allocated first, because the kind's rules check them too.
api::ApiResult<void> validate(Attempt& attempt);

}  // namespace coxswain::registry
