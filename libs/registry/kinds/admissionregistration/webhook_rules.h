// Rules that MutatingWebhookConfigurations and ValidatingWebhookConfigurations have in common.
#pragma once

#include "libs/registry/kinds/kind.h"

namespace coxswain::registry {

void default_webhooks(json::Value& configuration, bool is_mutating);
void validate_webhooks(const json::Value& configuration, FieldErrors& errors);
void validate_webhooks_update(const Context&, const json::Value& old, const json::Value& configuration,
                              Causes& out);
json::Value webhooks_cell(const json::Value& configuration, std::string_view column,
                          std::int64_t now_unix_ms);

}  // namespace coxswain::registry
