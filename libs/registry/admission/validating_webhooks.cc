// ValidatingWebhookConfigurations: all their webhooks are called in parallel, and each can deny the request.
#include <utility>

#include "libs/common/json/members.h"
#include "libs/registry/admission/webhook.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kConfigurations = "validatingwebhookconfigurations";

// The client gets the warnings of all webhooks, and the first denial.
api::ApiResult<void> validate(AdmissionView& view, const AdmissionRequest& request) {
  if (is_hidden_from_webhooks(request)) return {};
  std::vector<std::pair<Webhook, const CatalogueEntry*>> matched;
  for (const auto& configuration : view.list(kAdmissionGroup, kConfigurations, "")) {
    for (const json::Value& settings : json::list_at(*configuration, "webhooks")) {
      const Webhook webhook{*configuration, settings, false};
      COX_ASSIGN_OR_RETURN(const CatalogueEntry* const version, match_webhook(view, webhook, request));
      if (version == nullptr) continue;
      COX_RETURN_IF_ERROR(convert_objects(request, *version));
      matched.emplace_back(webhook, version);
    }
  }
  api::ApiResult<void> outcome;
  for (const auto& [webhook, version] : matched) {
    const std::optional<WebhookVerdict> verdict = consult_webhook(view, webhook, request, *version);
    if (verdict && verdict->denial && outcome.ok()) outcome = *verdict->denial;
  }
  return outcome;
}

}  // namespace

AdmissionPlugin validating_webhooks() {
  return {.name = "ValidatingAdmissionWebhook", .order = 230, .validate_request = validate};
}

}  // namespace coxswain::registry
