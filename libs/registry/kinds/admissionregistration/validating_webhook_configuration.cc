// ValidatingWebhookConfigurations. admission/validating_webhooks.cc calls their webhooks.
#include "libs/registry/kinds/admissionregistration/reserved_names.h"
#include "libs/registry/kinds/admissionregistration/webhook_rules.h"

namespace coxswain::registry {

Kind admissionregistration_validating_webhook_configuration() {
  return {"admissionregistration.k8s.io",
          "ValidatingWebhookConfiguration",
          {.has_generation = true,
           .allow_unconditional_update = false,
           .default_object = [](json::Value& object) { default_webhooks(object, false); },
           .validate_create = validate<validate_webhooks>,
           .validate_update = validate_webhooks_update,
           .table_cell = webhooks_cell,
           .warn = warn_of_reserved_name},
          {{"io.k8s.api.admissionregistration.v1.ValidatingWebhook", 5}}};
}

}  // namespace coxswain::registry
