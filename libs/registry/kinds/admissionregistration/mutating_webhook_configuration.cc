// MutatingWebhookConfigurations. admission/mutating_webhooks.cc calls their webhooks.
#include "libs/registry/kinds/admissionregistration/reserved_names.h"
#include "libs/registry/kinds/admissionregistration/webhook_rules.h"

namespace coxswain::registry {

Kind admissionregistration_mutating_webhook_configuration() {
  return {"admissionregistration.k8s.io",
          "MutatingWebhookConfiguration",
          {.has_generation = true,
           .allow_unconditional_update = false,
           .default_object = [](json::Value& object) { default_webhooks(object, true); },
           .validate_create = validate<validate_webhooks>,
           .validate_update = validate_webhooks_update,
           .table_cell = webhooks_cell,
           .warn = warn_of_reserved_name},
          {{"io.k8s.api.admissionregistration.v1.MutatingWebhook", 6},
           {"io.k8s.api.admissionregistration.v1.RuleWithOperations", 1},
           {"io.k8s.api.admissionregistration.v1.ServiceReference", 1}}};
}

}  // namespace coxswain::registry
