// Who has refused to create the pods of a workload. The controllers pass on the api-server's message.
#include "libs/common/base/strings.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

// Finds the configuration of the webhook. If the call has failed, it also examines the webhook's Service.
void follow_webhook(Inquiry& q, const std::string& name, bool has_failed, Finding& finding) {
  for (const std::string type : {"mutating", "validating"}) {
    for (Item* item : q.list(type + "webhookconfigurations.admissionregistration.k8s.io", "")) {
      if (!q.spend(item->json.size() / 20) || !has(item->json, '"' + name + '"')) continue;
      const Value& configuration = q.open(*item);
      const Value& webhook = element(items(configuration, "webhooks"), "name", name);
      if (webhook.is_null()) continue;
      finding.because("The webhook belongs to the " + title_of(configuration) + ".");
      const std::string &ns = text(webhook, "clientConfig.service.namespace"),
                        &service = text(webhook, "clientConfig.service.name");
      if (has_failed && !service.empty()) {
        finding.because("Its backend is the Service " + ns + "/" + service + ".");
        const Value* backend = check_backend(q, configuration, ns, service);
        if (backend != nullptr ? q.examine(*backend) : q.get("services", ns, service).is_missing) {
          finding.level = Level::kEffect;
          finding.cause.insert(finding.cause.size() - 1, ", because its backend is down");
        }
      }
      finding.step(
          has_failed
              ? "Repair the webhook's backend. If its program was uninstalled, delete this configuration."
              : "Read which requests the webhook checks.",
          command_on(configuration, "get", {"-o", "yaml"}));
      if (has_failed)
        finding.step("If the webhook blocks its own pods, set its failurePolicy to Ignore until they run.",
                     command_on(configuration, "edit"));
      return;
    }
  }
  finding.step("Ask the administrator who runs this webhook.");
}

}  // namespace

void check_refusal(Inquiry& q, const Value& owner, const std::string& message) {
  const Value& workload = q.workload_of(owner);
  const std::string& ns = ns_of(owner);
  const std::string what =
      (text(owner, "kind") == "CronJob" ? "the Jobs of " : "the pods of ") + title_of(workload);
  const auto add = [&](std::string_view reason, const std::string& cause) -> Finding& {
    return q.add(Level::kCause, reason, workload, cause).because(message);
  };
  // A webhook or a policy chooses the rest of its message, so these come first.
  if (const std::string name = between(message, "admission webhook \"", "\""); !name.empty())
    return follow_webhook(q, name, false,
                          add("RefusedByWebhook", "The webhook " + name + " refuses " + what + "."));
  if (const std::string name = between(message, "failed calling webhook \"", "\""); !name.empty())
    return follow_webhook(q, name, true,
                          add("WebhookUnreachable", "The api-server refuses " + what +
                                                        ": it cannot ask the webhook " + name + "."));
  if (const std::string name = between(message, "olicy '", "'");
      !name.empty() && has(message, "denied request")) {
    const std::string kind =
        has(message, "ValidatingAdmissionPolicy '") ? "ValidatingAdmissionPolicy" : "MutatingAdmissionPolicy";
    add("RefusedByPolicy", "The " + kind + " " + name + " refuses " + what + ".")
        .step("Read what the policy demands.", command({"get", to_lower(kind) + "/" + name, "-o", "yaml"}));
  } else if (const std::string quota = between(message, "exceeded quota: ", ","); !quota.empty()) {
    add("QuotaExceeded", "The ResourceQuota " + quota + " has no room for " + what + ".")
        .step("See what uses the quota.", command({"describe", "resourcequota/" + quota}, ns))
        .step("Request less, remove other pods, or raise the quota.",
              command({"edit", "resourcequota/" + quota}, ns));
  } else if (const std::string strict = between(message, "failed quota: ", ":"); !strict.empty()) {
    advise_change(
        add("QuotaNeedsRequests", "The ResourceQuota " + strict + " refuses " + what +
                                      ", because they do not declare the resources that it limits."),
        workload, "Add the requests and limits that the message names.");
  } else if (const std::string level = between(message, "violates PodSecurity \"", "\""); !level.empty()) {
    advise_change(add("RefusedByPodSecurity",
                      "The Pod Security level " + level + " of the namespace refuses " + what + "."),
                  workload,
                  "Set the fields that the message names. The label pod-security.kubernetes.io/enforce of "
                  "the namespace chooses the level.");
  } else if (const std::string account = between(message, "serviceaccount \"", "\""); !account.empty()) {
    add("MissingServiceAccount", "The ServiceAccount " + account + " for " + what + " does not exist.")
        .step("Create it, or correct serviceAccountName.",
              account.starts_with('-') ? "" : command({"create", "serviceaccount", account}, ns));
  } else if (const std::string priority = between(message, "no PriorityClass with name ", " ");
             !priority.empty()) {
    add("MissingPriorityClass", "The PriorityClass " + priority + " for " + what + " does not exist.")
        .step("Set priorityClassName to one that exists.", command({"get", "priorityclasses"}));
  } else if (has(message, " usage per ") || has(message, "limit to request ratio")) {
    add("RefusedByLimitRange", "A LimitRange of the namespace refuses " + what + ".")
        .step("Keep the requests and limits within its bounds.", command({"describe", "limitranges"}, ns));
  } else {
    advise_change(add("Refused", "The api-server refuses " + what + "."), workload,
                  "Correct what the message names.");
  }
}

}  // namespace coxswain::why
