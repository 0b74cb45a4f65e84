// Members that are a number of pods or a percentage of them, such as `maxUnavailable`.
#pragma once

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// Validates a non-negative number or a percentage. `value` is null if the field is omitted.
void validate_int_or_percent(const json::Value* value, const std::string& path, FieldErrors& errors);
void validate_at_most_all(const json::Value* value, const std::string& path, FieldErrors& errors);

// Returns the number, or the number before the '%'. Any other value counts as 0, as in Kubernetes.
std::int64_t int_or_percent(const json::Value* value);

}  // namespace coxswain::registry
