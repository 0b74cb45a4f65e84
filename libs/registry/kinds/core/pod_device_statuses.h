// The rules for the parts of a pod's status that describe its devices and their ResourceClaims. Pure.
#pragma once

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

void validate_device_statuses(const json::Value& pod, FieldErrors& errors);

}  // namespace coxswain::registry
