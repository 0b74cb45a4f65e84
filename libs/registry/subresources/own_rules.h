// A helper for subresources that serve the whole object, but have their own update rules.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Handles an update or a patch with `prepare` and `validate` instead of the kind's functions.
void write_with_rules(const CallPtr& call, decltype(Strategy::prepare_update) prepare,
                      decltype(Strategy::validate_update) validate);

}  // namespace coxswain::registry
