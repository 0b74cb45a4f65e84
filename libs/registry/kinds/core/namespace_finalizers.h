// The check of a namespace's finalizers, which the kind and the subresource `finalize` share.
#pragma once

#include "libs/common/json/json.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// Validates spec.finalizers of a Namespace. With `per_element`, errors name the element (as for the finalize
// subresource) instead of the list (as for a creation).
void validate_namespace_finalizers(const json::Value& object, bool per_element, FieldErrors& errors);

}  // namespace coxswain::registry
