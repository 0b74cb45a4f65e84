// The strict rules of Kubernetes 1.36 for IP addresses and ranges whose meaning programs may disagree about.
// A value that the stored object already has may stay. Pure.
#pragma once

#include <span>

#include "libs/registry/validation/warnings.h"

namespace coxswain::registry {

// `fields` are paths below `prefix`, in which `[]` stands for all items of a list. Their values have passed
// the other rules. An IPv6 address that is not in its canonical form gets a warning. `old` may be null.
void validate_address_fields(std::span<const std::string_view> fields, const std::string& prefix,
                             const json::Value* old, const json::Value& object, FieldErrors& errors,
                             Warnings& warnings);

// Applies these rules to a pod, or to the pod template of a built-in kind. Other objects always pass.
void validate_pod_addresses(std::string_view kind, const json::Value* old, const json::Value& object,
                            FieldErrors& errors, Warnings& warnings);

}  // namespace coxswain::registry
