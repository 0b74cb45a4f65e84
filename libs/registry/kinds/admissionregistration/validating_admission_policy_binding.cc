// ValidatingAdmissionPolicyBindings: where a policy applies, and what happens when it is violated.
#include "libs/common/base/text_map.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/kinds/admissionregistration/policy_rules.h"
#include "libs/registry/kinds/admissionregistration/reserved_names.h"

namespace coxswain::registry {
namespace {

void validate_binding(const Context&, const json::Value& binding, Causes& out) {
  FieldErrors errors(out);
  const json::Value& spec = spec_of_policy(binding);
  validate_policy_binding_spec(spec, false, errors);
  const std::string path = "spec.validationActions";
  const std::vector<std::string> actions = json::strings_in(list_at(spec, "validationActions"));
  if (actions.empty()) errors.required(path, "at least one validation action is required");
  TextViewSet seen;
  for (std::size_t i = 0; i < actions.size(); ++i) {
    errors.supported(indexed(path, i), actions[i], {"Audit", "Deny", "Warn"});
    if (!seen.insert(actions[i]).second) errors.duplicate(indexed(path, i), actions[i]);
  }
  if (seen.contains("Deny") && seen.contains("Warn")) {
    errors.invalid(path, *spec.find("validationActions"),
                   "must not contain both Deny and Warn (repeating the same validation failure information "
                   "in the API response and headers serves no purpose)");
  }
}

}  // namespace

Kind admissionregistration_validating_admission_policy_binding() {
  return {"admissionregistration.k8s.io",
          "ValidatingAdmissionPolicyBinding",
          {.has_generation = true,
           .allow_unconditional_update = false,
           .default_object = default_policy_binding,
           .validate_create = validate_binding,
           .table_cell = policy_cell,
           .warn = warn_of_reserved_name}};
}

}  // namespace coxswain::registry
