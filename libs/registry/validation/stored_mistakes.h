// Ratcheting: an update is not refused for a mistake that the stored object already has. Pure.
#pragma once

#include "libs/api/meta/status.h"

namespace coxswain::registry {

// Returns the causes of an update without those in `stored`, which the same rules give for the stored object.
// Causes that were only counted cannot be compared, so nothing is removed if there are any.
api::StatusCauses without_stored_mistakes(api::StatusCauses causes, const api::StatusCauses& stored);

}  // namespace coxswain::registry
