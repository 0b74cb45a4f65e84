// Conditions in the status of an object: {type, status, reason, message, lastTransitionTime}. Pure.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::registry {

// Replaces the condition of the same type with `condition`. `lastTransitionTime` changes only when the status
// of the condition does.
void set_condition(json::Value& status, json::Value condition);

}  // namespace coxswain::registry
