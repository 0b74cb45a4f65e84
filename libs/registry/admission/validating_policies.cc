// ValidatingAdmissionPolicies: their expressions deny a request or warn of it, as their bindings say.
#include <string>
#include <utility>
#include <vector>

#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "libs/common/json/members.h"
#include "libs/common/json/string_list.h"
#include "libs/registry/audit/record.h"
#include "libs/registry/policies/invocations.h"
#include "libs/registry/policies/policy_run.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMaxMessageBytes = 5 * 1024;
constexpr std::size_t kMaxWarnings = 100;

struct Violation {
  std::string message;
  std::string reason = "Invalid";
  bool always_denies = false;  // overrides the binding's validationActions
  std::size_t index = 0;       // the position in spec.validations
};

// A messageExpression is ignored if it fails or its result is not a single line.
std::string message_of(PolicyRun& run, const json::Value& validation, const PolicyExpression& expression) {
  if (expression.program) {
    const Result<json::Value> made = run.run(expression);
    const std::string_view text =
        made.ok() && made->is_string() ? trim(made->as_string()) : std::string_view();
    if (!text.empty() && text.size() <= kMaxMessageBytes && !text.contains('\n')) return std::string(text);
  }
  const std::string message(trim(validation.get_string("message")));
  return !message.empty() ? message
                          : "failed expression: " + std::string(trim(validation.get_string("expression")));
}

std::vector<Violation> violations_of(PolicyWork& work, const AdmissionRequest& request,
                                     const Invocation& invocation) {
  std::vector<Violation> found;
  const auto fail = [&](const std::string& message, bool always_denies) {
    if (!invocation.ignores_failures()) found.push_back({.message = message, .always_denies = always_denies});
  };
  const auto end_with = [&](const std::string& message, bool always_denies) {
    fail(message, always_denies);
    return std::move(found);
  };
  if (!invocation.failure.empty()) return end_with(invocation.failure, true);
  const CompiledPolicy& policy = *invocation.compiled;
  PolicyRun run(work, request, *invocation.version, policy, invocation.params);
  const Result<bool> matches = run.matches();
  if (!matches.ok()) return end_with(matches.error().message, false);
  if (!*matches) return found;
  run.start(api::cel::kObjectBudget);
  const json::Array& validations = json::list_at(invocation.spec(), "validations");
  for (std::size_t i = 0; i < validations.size(); ++i) {
    const Result<json::Value> holds = run.run(policy.validations[i]);
    if (holds.ok() && *holds == json::Value(true)) continue;
    if (holds.ok()) {
      found.push_back({message_of(run, validations[i], policy.messages[i]),
                       validations[i].get_string("reason", "Invalid"), false, i});
      continue;
    }
    fail(holds.error().message, false);
    if (run.out_of_budget()) return found;
  }
  if (!policy.annotations.empty()) run.start(api::cel::kObjectBudget);
  const json::Array& annotations = json::list_at(invocation.spec(), "auditAnnotations");
  for (std::size_t i = 0; i < annotations.size(); ++i) {
    const Result<json::Value> value = run.run(policy.annotations[i]);
    if (!value.ok()) return end_with(value.error().message, true);
    if (AuditRecord* audit = work.view.context.audit; audit != nullptr && value->is_string())
      audit->annotate(invocation.policy_name() + "/" + annotations[i].get_string("key"), value->as_string(),
                      AuditRecord::Source::kPolicy);
  }
  return found;
}

api::Status denial_of(const AdmissionRequest& request, const Invocation& invocation,
                      const Violation& violation) {
  const std::string message =
      "ValidatingAdmissionPolicy " + invocation.names() + " denied request: " + violation.message;
  api::Status status = forbidden_request(request, message);
  status.reason = violation.reason;
  status.code = violation.reason == "Forbidden"               ? 403
                : violation.reason == "RequestEntityTooLarge" ? 413
                                                              : 422;
  status.causes.push_back({.message = message});
  return status;
}

// Appends the violation to the JSON list in the audit annotation, unless the list would exceed the size limit
// of an annotation.
void audit_violation(AuditRecord& audit, const Invocation& invocation, const Violation& violation,
                     json::Value& all) {
  if (all.is_null()) return;
  all.push_back(json::Value::object(
      {{"message", utf8_start(violation.message, 512)},
       {"policy", invocation.policy_name()},
       {"binding", invocation.binding->get_string_path({"metadata", "name"})},
       {"expressionIndex", static_cast<std::int64_t>(violation.index)},
       {"validationActions", json::list_at_path(*invocation.binding, {"spec", "validationActions"})}}));
  const std::string text = json::write(all);
  if (text.size() > AuditRecord::kAnnotationBytes)
    all = nullptr;
  else
    audit.annotate("validation.policy.admission.k8s.io/validation_failure", text);
}

// The client gets the warnings of all policies, and the first denial.
api::ApiResult<void> validate(AdmissionView& view, const AdmissionRequest& request) {
  api::ApiResult<void> outcome;
  PolicyWork work(view);
  json::Value audited = json::Value::array();
  std::vector<std::string>* warnings = view.context.warnings;
  for (Invocation& invocation :
       find_invocations(view, request, "validatingadmissionpolicies", "validatingadmissionpolicybindings")) {
    const auto has_action = [&](std::string_view action) {
      return json::has_string(json::list_at_path(*invocation.binding, {"spec", "validationActions"}), action);
    };
    COX_RETURN_IF_ERROR(work.check_budget(request, invocation));
    if (invocation.failure.empty()) {
      const api::ApiResult<void> converted = convert_objects(request, *invocation.version);
      if (!converted.ok() && converted.error().code != 500) return converted;
      if (!converted.ok())
        invocation.failure =
            "failed to configure binding: failed to convert object version: " + converted.error().message;
    }
    const std::vector<Violation> violations = violations_of(work, request, invocation);
    if (work.starts_again) return {};
    for (const Violation& violation : violations) {
      if (view.context.audit != nullptr && !violation.always_denies && has_action("Audit"))
        audit_violation(*view.context.audit, invocation, violation, audited);
      if (violation.always_denies || has_action("Deny")) {
        if (outcome.ok()) outcome = denial_of(request, invocation, violation);
      } else if (has_action("Warn") && warnings != nullptr && warnings->size() < kMaxWarnings) {
        warnings->push_back("Validation failed for ValidatingAdmissionPolicy " + invocation.names() + ": " +
                            violation.message);
      }
    }
  }
  return outcome;
}

}  // namespace

AdmissionPlugin validating_policies() {
  return {.name = "ValidatingAdmissionPolicy", .order = 220, .validate_request = validate};
}

}  // namespace coxswain::registry
