// The expressions of an admission policy, or the match conditions of a webhook, ready to run.
#pragma once

#include <bitset>
#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "libs/api/cel/cel.h"

namespace coxswain::registry {

// The indexes of the variables that Kubernetes declares. The variables of the policy follow them.
enum PolicyInput : std::size_t {
  kObjectInput,
  kOldObjectInput,
  kRequestInput,
  kNamespaceInput,
  kParamsInput,
  kAuthorizerInput,
  kRequestResourceInput,
  kVariablesInput,
  kPolicyInputs,
};

struct PolicyExpression {
  std::string source;
  std::optional<api::cel::Program> program;  // nullopt if the source is blank or invalid
  std::string mistake;
};

// Each list parallels the corresponding list in the spec.
struct CompiledPolicy {
  std::vector<PolicyExpression> conditions, variables, validations, messages, annotations, mutations;
  std::bitset<kPolicyInputs> uses;
  bool names_managers = false;  // an expression mentions managedFields, which the objects otherwise lack
  std::size_t bytes = 0;
};

// The types for type checking. If they are null, the objects have the type dyn.
struct PolicyTypes {
  api::cel::TypePtr object, params;
};

// `spec` is the spec of a validating or mutating policy, or a webhook. It need not be valid. Pure.
CompiledPolicy compile_policy(const json::Value& spec, const PolicyTypes& types = {});
// Like compile_policy(), but refuses the expressions that only earlier releases accepted (api::cel::Checks).
CompiledPolicy compile_new_policy(const json::Value& spec);

// Like compile_policy(), but caches the result while `name` has the same spec. Thread-safe.
std::shared_ptr<const CompiledPolicy> remembered_policy(const std::string& name, const json::Value& spec);

}  // namespace coxswain::registry
