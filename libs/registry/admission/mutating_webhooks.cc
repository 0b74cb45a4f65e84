// MutatingWebhookConfigurations: their webhooks change the object one after the other, in the order of the
// names of the configurations.
#include <algorithm>
#include <utility>

#include "libs/api/patch/patch.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/webhook.h"
#include "libs/registry/audit/record.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kConfigurations = "mutatingwebhookconfigurations";

// Whether an operation of a JSON patch reads or changes managedFields, or a value that contains them.
bool touches_managers(const json::Value& operation) {
  for (const char* member : {"path", "from"}) {
    const std::string path = operation.get_string(member, "/");
    if (path.empty() || path == "/metadata" || path.starts_with("/metadata/managedFields")) return true;
  }
  return false;
}

// A few copies can make an object thousands of times as large as the patch.
bool is_copy(const json::Value& operation) { return operation.get_string("op") == "copy"; }

// As in Kubernetes, a patch that cannot be applied is an error under every failurePolicy.
api::ApiResult<void> apply(const Webhook& webhook, json::Array patch, AdmissionRequest& request,
                           const CatalogueEntry& version) {
  if (patch.empty()) return {};
  const std::string who = "admission webhook " + json::write(webhook.name());
  if (request.object == nullptr)
    return api::internal_error(who +
                               " attempted to modify the object, which is not supported for this operation");
  const bool needs_managers = std::ranges::any_of(patch, touches_managers);
  const api::ApiResult<json::Value> patched = api::apply_json_patch(
      json::Value(std::move(patch)),
      with_managers(object_as(request, version), needs_managers ? request.managers : ""));
  if (!patched.ok())
    return api::internal_error("the patch of " + who + " does not apply: " + patched.error().message);
  return change_object(request, version, *patched, needs_managers, FieldValidation::kIgnore);
}

// Sets the audit annotation of Kubernetes for one call. `index` counts the webhooks of all configurations.
void annotate(AuditRecord& audit, std::string_view subject, const Webhook& webhook,
              const AdmissionRequest& request, std::size_t index, const json::Value& details) {
  json::Value value =
      json::Value::object({{"configuration", webhook.configuration.get_string_path({"metadata", "name"})},
                           {"webhook", webhook.name()}});
  for (const auto& [name, detail] : details.as_object()) value.set(name, detail);
  audit.annotate(std::string(subject) + ".webhook.admission.k8s.io/round_" +
                     (request.is_second_round ? "1" : "0") + "_index_" + std::to_string(index),
                 json::write(value), AuditRecord::Source::kWebhookCall);
}

// Applies the verdict, and tells the audit log, which may be null, what the webhook has done.
api::ApiResult<void> apply_verdict(WebhookVerdict verdict, const Webhook& webhook, std::size_t index,
                                   AdmissionRequest& request, const CatalogueEntry& version,
                                   AuditRecord* audit) {
  if (audit != nullptr && audit->records_request() && !verdict.patch.empty())
    annotate(*audit, "patch", webhook, request, index,
             json::Value::object({{"patch", verdict.patch}, {"patchType", "JSONPatch"}}));
  const int changes = request.changes;
  api::ApiResult<void> result =
      verdict.denial ? *verdict.denial : apply(webhook, std::move(verdict.patch), request, version);
  if (audit != nullptr)
    annotate(*audit, "mutation", webhook, request, index,
             json::Value::object({{"mutated", request.changes != changes}}));
  return result;
}

std::string damaged_managers_warning(const Webhook& webhook) {
  return ".metadata.managedFields was in an invalid state after admission; this could be caused by an "
         "outdated mutating admission controller; please fix your requests: the change of webhook " +
         json::write(webhook.name()) + " was dropped";
}

api::ApiResult<void> mutate(AdmissionView& view, AdmissionRequest& request) {
  if (is_hidden_from_webhooks(request)) return {};
  std::size_t next_index = 0;
  for (const auto& configuration : view.list(kAdmissionGroup, kConfigurations, "")) {
    for (const json::Value& settings : json::list_at(*configuration, "webhooks")) {
      const Webhook webhook{*configuration, settings, true};
      const std::size_t index = next_index++;
      COX_ASSIGN_OR_RETURN(const CatalogueEntry* const version, match_webhook(view, webhook, request));
      if (version == nullptr || !has_turn(request, webhook.key(), settings.get_string("reinvocationPolicy")))
        continue;
      COX_RETURN_IF_ERROR(convert_objects(request, *version));
      std::optional<WebhookVerdict> verdict = consult_webhook(view, webhook, request, *version);
      if (!verdict) return {};
      if (!view.is_on_worker() && std::ranges::any_of(verdict->patch, is_copy)) {
        view.continue_on_worker();
        return {};
      }
      COX_RETURN_IF_ERROR(
          apply_verdict(*std::move(verdict), webhook, index, request, *version, view.context.audit));
      if (std::exchange(request.has_damaged_managers, false) && view.context.warnings != nullptr)
        view.context.warnings->push_back(damaged_managers_warning(webhook));
      end_turn(request, webhook.key());
    }
  }
  return {};
}

}  // namespace

AdmissionPlugin mutating_webhooks() {
  return {.name = "MutatingAdmissionWebhook", .order = 210, .mutate_request = mutate};
}

}  // namespace coxswain::registry
