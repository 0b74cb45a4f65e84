// The rules for a WebhookClientConfig, which says where a webhook is.
#pragma once

#include <string>

#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// A ServiceReference. APIServices have one, too.
void validate_service_reference(const json::Value& service, const std::string& path, FieldErrors& errors);

// A reference to a Service gets the port 443.
void default_webhook_client(json::Value& client_config);
void validate_webhook_client(const json::Value& client_config, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
