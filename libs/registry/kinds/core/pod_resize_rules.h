// Validates the resize subresource of a pod, which may change CPU, memory and the resize policy of
// containers.
#pragma once

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// Keeps only the resizable fields of `pod`, and takes all other fields from `old`. A list whose containers
// differ from the old ones is kept as the client sent it, so that validate_pod_resize() refuses it.
void keep_all_but_size(const json::Value& old, json::Value& pod);
void validate_pod_resize(const json::Value& old_spec, const json::Value& spec, FieldErrors& errors);

}  // namespace coxswain::registry
