// The rules that validating and mutating admission policies, and their bindings, have in common.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/registry/kinds/kind.h"
#include "libs/registry/policies/compiled_policy.h"

namespace coxswain::registry {

void default_policy(json::Value& policy);
void default_policy_binding(json::Value& binding);

// Returns the spec, or an empty object if there is none.
const json::Value& spec_of_policy(const json::Value& object);

// An update that keeps the spec is valid, even if only an earlier release accepted its expressions.
template <auto kValidate>
void validate_changed_policy(const Context& context, const json::Value& old, const json::Value& policy,
                             Causes& out) {
  if (!(spec_of_policy(old) == spec_of_policy(policy))) kValidate(context, policy, out);
}

// Validates the fields that both kinds of policy have. Returns the compiled expressions for further,
// kind-specific checks.
CompiledPolicy validate_policy_spec(const json::Value& spec, bool is_mutating, FieldErrors& errors);
void validate_policy_binding_spec(const json::Value& spec, bool is_mutating, FieldErrors& errors);
// `holder` is the spec of a policy, or a webhook.
void validate_match_conditions(const json::Value& holder, const CompiledPolicy& compiled,
                               const std::string& path, FieldErrors& errors);
// `if_blank`: the detail of the error for an expression that is missing.
void validate_expression(const PolicyExpression& expression, const std::string& path, const char* if_blank,
                         FieldErrors& errors);

json::Value policy_cell(const json::Value& object, std::string_view column, std::int64_t now_unix_ms);

}  // namespace coxswain::registry
