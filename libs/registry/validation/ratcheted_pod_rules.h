// Rules for pod specs that earlier releases did not check. They are ratcheted: a stored pod or workload that
// already breaks them can still be updated, for example to scale it down. Pure.
#pragma once

#include "libs/registry/validation/warnings.h"

namespace coxswain::registry {

// `kind` is a built-in kind; those without a pod spec always pass. `old` is null for a new object.
void validate_ratcheted_pod_rules(std::string_view kind, const json::Value* old, const json::Value& object,
                                  FieldErrors& errors, Warnings& warnings);

// Validates `windowsOptions`, and the fields that `os` forbids (pod_os.cc).
void validate_pod_os(const json::Value& spec, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
