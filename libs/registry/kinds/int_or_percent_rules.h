// Members that are a number of pods or a percentage of them, such as `maxUnavailable`.
#pragma once

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// A number that is not negative, or a percentage. Null: it was left out.
void validate_int_or_percent(const json::Value* value, const std::string& path, FieldErrors& errors);
void validate_at_most_all(const json::Value* value, const std::string& path, FieldErrors& errors);

// Returns the number, or the number before the '%'. Any other value counts as 0, as in Kubernetes.
std::int64_t int_or_percent(const json::Value* value);

}  // namespace coxswain::registry
