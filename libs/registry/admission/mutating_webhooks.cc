// MutatingWebhookConfigurations: their webhooks change the object one after the other, in the order of the
// names of the configurations.
#include <algorithm>
#include <utility>

#include "libs/api/patch/patch.h"
#include "libs/common/json/members.h"
#include "libs/registry/admission/webhook.h"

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
  return change_object(request, version, *patched, needs_managers);
}

api::ApiResult<void> mutate(AdmissionView& view, AdmissionRequest& request) {
  if (is_hidden_from_webhooks(request)) return {};
  for (const auto& configuration : view.list(kAdmissionGroup, kConfigurations, "")) {
    for (const json::Value& settings : json::list_at(*configuration, "webhooks")) {
      const Webhook webhook{*configuration, settings, true};
      COX_ASSIGN_OR_RETURN(const CatalogueEntry* const version, match_webhook(view, webhook, request));
      if (version == nullptr || !has_turn(request, webhook.key(), settings.get_string("reinvocationPolicy")))
        continue;
      COX_RETURN_IF_ERROR(convert_objects(request, *version));
      std::optional<WebhookVerdict> verdict = consult_webhook(view, webhook, request, *version);
      if (!verdict) return {};
      if (verdict->denial) return *verdict->denial;
      COX_RETURN_IF_ERROR(apply(webhook, std::move(verdict->patch), request, *version));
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
