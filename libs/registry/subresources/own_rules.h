// For a subresource that is the object itself, with other rules for what may change.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Handles an update or a patch with these two rules in place of those of the kind.
void write_with_rules(const CallPtr& call, decltype(Strategy::prepare_update) prepare,
                      decltype(Strategy::validate_update) validate);

}  // namespace coxswain::registry
