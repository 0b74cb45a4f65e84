// ValidatingAdmissionPolicies. admission/validating_policies.cc runs them.
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/kinds/admissionregistration/policy_rules.h"
#include "libs/registry/kinds/admissionregistration/reserved_names.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMaxAnnotations = 20;
constexpr std::size_t kMaxAnnotationExpressionBytes = 5 * 1024;

void validate_validations(const json::Array& validations, const CompiledPolicy& compiled,
                          FieldErrors& errors) {
  for (std::size_t i = 0; i < validations.size(); ++i) {
    const std::string path = indexed("spec.validations", i), message = validations[i].get_string("message");
    validate_expression(compiled.validations[i], path + ".expression", "expression is not specified", errors);
    if (const PolicyExpression& made = compiled.messages[i]; !made.source.empty() && !made.program)
      errors.invalid(path + ".messageExpression", made.source,
                     made.mistake.empty() ? "must be non-empty if specified" : made.mistake);
    if (!message.empty() && trim(message).empty())
      errors.invalid(path + ".message", message, "must be non-empty if specified");
    if (trim(message).contains('\n'))
      errors.invalid(path + ".message", message, "must not contain line breaks");
    errors.supported(path + ".reason", validations[i].get_string("reason", "Invalid"),
                     {"Forbidden", "Invalid", "RequestEntityTooLarge"});
  }
}

void validate_audit_annotations(const json::Value& policy, const CompiledPolicy& compiled,
                                FieldErrors& errors) {
  const json::Array& annotations = list_at(spec_of_policy(policy), "auditAnnotations");
  if (annotations.size() > kMaxAnnotations)
    return errors.invalid("spec.auditAnnotations", "must not have more than 20 auditAnnotations");
  TextSet keys;
  for (std::size_t i = 0; i < annotations.size(); ++i) {
    const std::string path = indexed("spec.auditAnnotations", i), key = annotations[i].get_string("key");
    const std::string whole = policy.get_string_path({"metadata", "name"}) + "/" + key;
    errors.invalid_each(path + ".key", whole, api::check_qualified_name(whole));
    if (trim(compiled.annotations[i].source).size() > kMaxAnnotationExpressionBytes)
      errors.required(path + ".valueExpression", "must not exceed 5120 bytes in length");
    else
      validate_expression(compiled.annotations[i], path + ".valueExpression",
                          "valueExpression is not specified", errors);
    if (!keys.insert(key).second) errors.duplicate(path + ".key", key);
  }
}

void validate_policy(const Context&, const json::Value& policy, Causes& out) {
  FieldErrors errors(out);
  const json::Value& spec = spec_of_policy(policy);
  const CompiledPolicy compiled = validate_policy_spec(spec, false, errors);
  if (compiled.validations.empty() && compiled.annotations.empty()) {
    for (const char* path : {"spec.validations", "spec.auditAnnotations"})
      errors.required(path, "validations or auditAnnotations must contain at least one item");
  }
  validate_validations(list_at(spec, "validations"), compiled, errors);
  validate_audit_annotations(policy, compiled, errors);
}

void validate_status(const Context&, const json::Value&, const json::Value& policy, Causes& out) {
  FieldErrors errors(out);
  const json::Array& warnings = json::list_at_path(policy, {"status", "typeChecking", "expressionWarnings"});
  for (std::size_t i = 0; i < warnings.size(); ++i) {
    for (const char* member : {"warning", "fieldRef"}) {
      if (trim(warnings[i].get_string(member)).empty())
        errors.required(indexed("status.typeChecking.expressionWarnings", i) + "." + member);
    }
  }
  if (const json::Value* status = object_at(policy, "status"))
    validate_conditions(*status, "status.conditions", errors);
}

}  // namespace

Kind admissionregistration_validating_admission_policy() {
  return {"admissionregistration.k8s.io",
          "ValidatingAdmissionPolicy",
          {.status_keeps_metadata = true,
           .has_generation = true,
           .allow_unconditional_update = false,
           .default_object = default_policy,
           .prepare_create = [](const Context&,
                                json::Value& policy) { policy.set("status", json::Value::object()); },
           .validate_create = validate_policy,
           .validate_update = validate_changed_policy<validate_policy>,
           .validate_status_update = validate_status,
           .table_cell = policy_cell,
           .warn = warn_of_reserved_name},
          {{"io.k8s.api.admissionregistration.v1.NamedRuleWithOperations", 1}}};
}

}  // namespace coxswain::registry
