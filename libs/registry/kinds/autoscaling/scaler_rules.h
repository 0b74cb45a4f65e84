// The rules for HorizontalPodAutoscalers of all versions.
#pragma once

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {

// `scaler` has the form of autoscaling/v2. `old` is null for a new object. Only its scaleTargetRef is read,
// which all versions have.
void validate_scaler(const json::Value* old, const json::Value& scaler, FieldErrors& errors);
void validate_scaler_status(const Context&, const json::Value& old, const json::Value& object, Causes& out);

}  // namespace coxswain::registry
