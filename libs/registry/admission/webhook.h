// Code that mutating and validating webhooks share: it matches requests, builds the AdmissionReview, and
// interprets the response. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/registry/admission/plugin.h"
#include "libs/registry/admission/request.h"

namespace coxswain::registry {

// An element of `webhooks` in a MutatingWebhookConfiguration or ValidatingWebhookConfiguration.
struct Webhook {
  const json::Value& configuration;
  const json::Value& settings;
  bool is_mutating = false;

  std::string name() const { return settings.get_string("name"); }
  std::string key() const;  // unique among all webhooks
};

// A webhook must not be able to prevent its own repair, so only policies see the configurations of webhooks.
bool is_hidden_from_webhooks(const AdmissionRequest& request);

// Returns the version of the resource in which the webhook gets this request, or null if it does not match.
api::ApiResult<const CatalogueEntry*> match_webhook(AdmissionView& view, const Webhook& webhook,
                                                    const AdmissionRequest& request);

struct WebhookVerdict {
  std::optional<api::Status> denial;
  json::Array patch;  // the operations of a JSON patch
  std::vector<std::string> warnings;
};

// Calls the webhook, and passes its warnings on to the client. Returns nullopt while the response is pending.
// A failed call is a denial, or an empty verdict with the failurePolicy Ignore. Call convert_objects() first.
std::optional<WebhookVerdict> consult_webhook(AdmissionView& view, const Webhook& webhook,
                                              const AdmissionRequest& request, const CatalogueEntry& version);

// Parses a webhook's response, and fails if it is invalid. `review_version` and `uid` are the values that
// were sent in the request.
Result<WebhookVerdict> read_verdict(const Webhook& webhook, const std::string& review_version,
                                    const std::string& uid, const json::Value& review);

}  // namespace coxswain::registry
