// Validates new and updated Services, after their addresses are allocated.
#pragma once

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// Whether clients outside of the cluster can connect. Only then does a Service have an externalTrafficPolicy.
bool reachable_from_outside(const json::Value& spec);

void validate_service(const json::Value& object, FieldErrors& errors);
void validate_service_update(const json::Value& old_spec, const json::Value& spec, FieldErrors& errors);
void validate_service_status(const json::Value& object, FieldErrors& errors);

}  // namespace coxswain::registry
