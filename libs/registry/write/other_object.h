// Changes other objects in the same transaction as the one that is written.
#pragma once

#include <string_view>

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Adds `changed`, a modified object from list_objects() (admission.h), to the attempt's transaction. If
// another client has changed that object meanwhile, all steps run again.
void change_too(Attempt& attempt, std::string_view group, std::string_view resource,
                const json::Value& changed);

}  // namespace coxswain::registry
