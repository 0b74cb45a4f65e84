// Updates the default roles and bindings that an earlier release created (Kubernetes:
// auto-reconciliation). Pure.
//
// Rules, subjects, labels and annotations that are missing are added, and retired_rules() are removed.
// Additions and changes by users are kept. An object whose annotation
// `rbac.authorization.kubernetes.io/autoupdate` is "false" is never changed.
#pragma once

#include <optional>

#include "libs/common/json/json.h"

namespace coxswain::registry {

// Returns the updated object, or nullopt if nothing is missing. `known` is the stored object, `wanted` the
// default one.
std::optional<json::Value> update_default_role(const json::Value& known, const json::Value& wanted);
// The roleRef of a binding is immutable. If it differs, the result is `wanted`, which must replace the stored
// binding.
std::optional<json::Value> update_default_binding(const json::Value& known, const json::Value& wanted);

}  // namespace coxswain::registry
