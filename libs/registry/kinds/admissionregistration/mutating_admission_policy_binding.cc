// MutatingAdmissionPolicyBindings: where a policy applies, and with which parameters.
#include "libs/registry/kinds/admissionregistration/policy_rules.h"
#include "libs/registry/kinds/admissionregistration/reserved_names.h"

namespace coxswain::registry {
namespace {

void validate_binding(const json::Value& binding, FieldErrors& errors) {
  validate_policy_binding_spec(spec_of_policy(binding), true, errors);
}

}  // namespace

Kind admissionregistration_mutating_admission_policy_binding() {
  return {"admissionregistration.k8s.io",
          "MutatingAdmissionPolicyBinding",
          {.has_generation = true,
           .allow_unconditional_update = false,
           .default_object = default_policy_binding,
           .validate_create = validate<validate_binding>,
           .table_cell = policy_cell,
           .warn = warn_of_reserved_name}};
}

}  // namespace coxswain::registry
