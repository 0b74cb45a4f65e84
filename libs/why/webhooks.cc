// Why the api-server cannot call an admission webhook or a conversion webhook.
#include <algorithm>

#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

// Examines the Service in a webhook's clientConfig. Returns whether it is missing or has no ready endpoint.
// Other findings do not count: one crashing pod of three does not stop the webhook.
bool is_backend_down(Inquiry& q, const Value& user, const std::string& ns, const std::string& name) {
  if (name.empty()) {
    q.note("The " + title_of(user) +
           " calls a URL, and the server behind it was not checked. The api-server logs failed calls.");
    return false;
  }
  const Value* service = check_backend(q, user, ns, name);
  if (service == nullptr) return q.get("services", ns, name).is_missing;
  return q.spend(q.findings.size()) && std::ranges::any_of(q.findings, [&](const Finding& finding) {
           return finding.object == service &&
                  (finding.reason == "NoPods" || finding.reason == "NoReadyPods" ||
                   finding.reason == "NoEndpoints" || finding.reason == "SelectorMatchesNothing");
         });
}

struct WebhookNames {
  Strings required, optional;  // with the failurePolicy Fail and Ignore
};

}  // namespace

void check_webhooks(Inquiry& q, const Value& configuration) {
  std::map<std::pair<std::string, std::string>, WebhookNames> by_service;
  for (const Value& webhook : items(configuration, "webhooks")) {
    WebhookNames& names = by_service[{text(webhook, "clientConfig.service.namespace"),
                                      text(webhook, "clientConfig.service.name")}];
    (text(webhook, "failurePolicy") == "Ignore" ? names.optional : names.required)
        .push_back(text(webhook, "name"));
  }
  for (const auto& [service, names] : by_service) {
    const auto& [ns, name] = service;
    if (!q.spend(20) || !is_backend_down(q, configuration, ns, name)) continue;
    const std::string why = ", because the Service " + ns + "/" + name + " is down.";
    if (!names.required.empty())
      q.add(Level::kEffect, "WebhookUnreachable", configuration,
            "The api-server refuses all requests that match " + listed(names.required) + why)
          .step("Read which requests these are.", command_on(configuration, "get", {"-o", "yaml"}))
          .step("If that prevents the repair, set failurePolicy to Ignore until the Service works again.",
                command_on(configuration, "edit"));
    if (!names.optional.empty())
      q.add(Level::kEffect, "WebhookSkipped", configuration,
            "Requests pass without " + listed(names.optional) + why)
          .step("Repair the Service, and then check the objects that were written meanwhile.");
  }
}

Finding* check_conversion(Inquiry& q, const Value& definition) {
  if (text(definition, "spec.conversion.strategy") != "Webhook") return nullptr;
  const Value& service = at(definition, "spec.conversion.webhook.clientConfig.service");
  if (!is_backend_down(q, definition, text(service, "namespace"), text(service, "name"))) return nullptr;
  return &q.add(Level::kEffect, "ConversionUnreachable", definition,
                "Requests that need another version of a stored object fail, because the conversion webhook "
                "of the " +
                    title_of(definition) + " is down.")
              .step("Until it is repaired, request the version in which the objects are stored.",
                    command_on(definition, "get", {"-o", "jsonpath={.status.storedVersions}"}));
}

void check_definition(Inquiry& q, const Value& definition) {
  check_conditions(q, definition);
  check_conversion(q, definition);
}

}  // namespace coxswain::why
