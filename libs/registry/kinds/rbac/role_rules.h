// Rules that Roles and ClusterRoles share, and rules for their bindings.
#pragma once

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {

// Validates the member `rules`. `namespaced` is true for a Role, whose rules cannot have nonResourceURLs.
void validate_policy_rules(const json::Value& role, bool namespaced, FieldErrors& errors);

void default_binding(json::Value& binding);
// `namespaced` is true for a RoleBinding.
void validate_binding(const json::Value& binding, bool namespaced, FieldErrors& errors);
void validate_binding_change(const json::Value& old, const json::Value& binding, FieldErrors& errors);
json::Value binding_cell(const json::Value& object, std::string_view column, std::int64_t);

}  // namespace coxswain::registry
