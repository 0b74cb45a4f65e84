// Validates updates of a pod: its spec and its status.
#pragma once

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

void validate_pod_update(const json::Value& old_spec, const json::Value& spec, FieldErrors& errors);
void validate_pod_status(const json::Value& old, const json::Value& pod, FieldErrors& errors);

}  // namespace coxswain::registry
