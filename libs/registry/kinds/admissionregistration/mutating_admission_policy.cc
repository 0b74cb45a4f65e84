// MutatingAdmissionPolicies. admission/mutating_policies.cc runs them.
#include "libs/registry/kinds/admissionregistration/policy_rules.h"
#include "libs/registry/kinds/admissionregistration/reserved_names.h"

namespace coxswain::registry {
namespace {

void validate_mutation(const json::Value& mutation, const PolicyExpression& expression,
                       const std::string& path, FieldErrors& errors) {
  const std::string type = mutation.get_string("patchType");
  if (type != "JSONPatch" && type != "ApplyConfiguration")
    return errors.one_of(path + ".patchType", type, {"ApplyConfiguration", "JSONPatch"});
  const std::string own = type == "JSONPatch" ? "jsonPatch" : "applyConfiguration";
  const std::string other = type == "JSONPatch" ? "applyConfiguration" : "jsonPatch";
  if (object_at(mutation, own) == nullptr)
    errors.required(path + "." + own, "must be specified when patchType is " + type);
  else
    validate_expression(expression, path + "." + own + ".expression", "", errors);
  if (object_at(mutation, other) != nullptr)
    errors.invalid(path + "." + other, "{" + other + "}", "must not be specified when patchType is " + type);
}

void validate_policy(const json::Value& policy, FieldErrors& errors) {
  const json::Value& spec = spec_of_policy(policy);
  const CompiledPolicy compiled = validate_policy_spec(spec, true, errors);
  const json::Array& mutations = list_at(spec, "mutations");
  if (mutations.empty()) errors.required("spec.mutations", "mutations must contain at least one item");
  for (std::size_t i = 0; i < mutations.size(); ++i)
    validate_mutation(mutations[i], compiled.mutations[i], indexed("spec.mutations", i), errors);
  errors.one_of("spec.reinvocationPolicy", spec.get_string("reinvocationPolicy"), {"IfNeeded", "Never"});
}

}  // namespace

Kind admissionregistration_mutating_admission_policy() {
  return {"admissionregistration.k8s.io",
          "MutatingAdmissionPolicy",
          {.has_generation = true,
           .allow_unconditional_update = false,
           .default_object = default_policy,
           .validate_create = validate<validate_policy>,
           .validate_update = validate_changed_policy<validate<validate_policy>>,
           .table_cell = policy_cell,
           .warn = warn_of_reserved_name}};
}

}  // namespace coxswain::registry
