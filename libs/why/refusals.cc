// Who has refused to create the pods of a workload. The controllers pass on the api-server's message.
#include <algorithm>
#include <utility>

#include "libs/common/base/strings.h"
#include "libs/why/rules.h"

namespace coxswain::why {
namespace {

struct Webhook {
  const Value *configuration, *settings;
};

// Whether the error of a failed call names the URL or the Service of this webhook.
bool is_named_in(const std::string& message, const Value& webhook) {
  const std::string &service = text(webhook, "clientConfig.service.name"),
                    &url = text(webhook, "clientConfig.url");
  if (service.empty()) return has(message, '"' + url + "?") || has(message, '"' + url + "/?");
  return has(message, "service \"" + service + '"') ||
         has(message, "//" + service + "." + text(webhook, "clientConfig.service.namespace") + ".svc:");
}

// A name is unique only within its configuration. `failure` is the error of the call, or "" for a denial.
std::vector<Webhook> find_webhooks(Inquiry& q, const std::string& name, const std::string& failure) {
  std::vector<Webhook> all, named;
  for (const std::string type : {"mutating", "validating"}) {
    for (Item* item : q.list(type + "webhookconfigurations.admissionregistration.k8s.io", "")) {
      if (!q.spend(item->json.size() / 20) || !has(item->json, '"' + name + '"')) continue;
      const Value& configuration = q.open(*item);
      const Value& webhook = element(items(configuration, "webhooks"), "name", name);
      if (webhook.is_null() || !q.spend(failure.size())) continue;
      all.push_back({&configuration, &webhook});
      if (is_named_in(failure, webhook)) named.push_back(all.back());
    }
  }
  std::vector<Webhook>& found = named.empty() ? all : named;
  const auto is_ignored = [](const Webhook& one) { return text(*one.settings, "failurePolicy") == "Ignore"; };
  if (!failure.empty() && !std::ranges::all_of(found, is_ignored)) std::erase_if(found, is_ignored);
  return found;
}

// Names the configurations that may have the webhook. If the call has failed, it also examines their
// Services.
void follow_webhook(Inquiry& q, const std::string& name, const std::string& failure, Finding& finding) {
  const std::vector<Webhook> found = find_webhooks(q, name, failure);
  if (found.empty()) finding.step("Ask the administrator who runs this webhook.");
  for (const Webhook& webhook : found) {
    const Value& configuration = *webhook.configuration;
    finding.because(
        (found.size() == 1 ? "The webhook belongs to the " : "A webhook of this name is in the ") +
        title_of(configuration) + ".");
    const std::string show = command_on(configuration, "get", {"-o", "yaml"});
    if (failure.empty()) {
      finding.step("Read which requests the webhook checks.", show);
      continue;
    }
    finding
        .step("Repair the webhook's backend. If its program was uninstalled, delete this configuration.",
              show)
        .step("If the webhook blocks its own pods, set its failurePolicy to Ignore until they run.",
              command_on(configuration, "edit"));
    const std::string &ns = text(*webhook.settings, "clientConfig.service.namespace"),
                      &service = text(*webhook.settings, "clientConfig.service.name");
    if (service.empty()) continue;
    finding.because("Its backend is the Service " + ns + "/" + service + ".");
    const Value* backend = check_backend(q, configuration, ns, service);
    const bool is_down = backend != nullptr ? q.examine(*backend) : q.get("services", ns, service).is_missing;
    if (is_down && std::exchange(finding.level, Level::kEffect) != Level::kEffect)
      finding.cause.insert(finding.cause.size() - 1, ", because its backend is down");
  }
}

// `message` names the policy. The policy is examined if it has refused without evaluating its expressions.
void follow_policy(Inquiry& q, const std::string& type, const std::string& name, const std::string& message,
                   Finding& finding) {
  finding.step("Read what the policy demands.",
               command({"get", type + "admissionpolicy/" + name, "-o", "yaml"}));
  if (!has(message, "denied request: failed to configure ")) return;
  const Value* policy = q.get(type + "admissionpolicies.admissionregistration.k8s.io", "", name).object;
  if (policy != nullptr && q.examine(*policy)) finding.level = Level::kEffect;
}

}  // namespace

bool cannot_delete_pods(const Value& set) {
  return text(condition(set, "ReplicaFailure"), "reason") == "FailedDelete";
}

void check_refusal(Inquiry& q, const Value& owner, const std::string& message) {
  const Value& workload = q.workload_of(owner);
  const std::string& ns = ns_of(owner);
  const std::string what = (cannot_delete_pods(owner)          ? "the deletion of pods of "
                            : text(owner, "kind") == "CronJob" ? "the Jobs of "
                                                               : "the pods of ") +
                           title_of(workload);
  const auto add = [&](std::string_view reason, const std::string& cause) -> Finding& {
    return q.add(Level::kCause, reason, workload, cause).because(message);
  };
  // A webhook or a policy chooses the rest of its message, so these come first.
  if (const std::string name = between(message, "admission webhook \"", "\""); !name.empty())
    return follow_webhook(q, name, "",
                          add("RefusedByWebhook", "The webhook " + name + " refuses " + what + "."));
  if (const std::string name = between(message, "failed calling webhook \"", "\""); !name.empty())
    return follow_webhook(q, name, message,
                          add("WebhookUnreachable", "The api-server refuses " + what +
                                                        ": it cannot ask the webhook " + name + "."));
  if (const std::string name = between(message, "olicy '", "'");
      !name.empty() && has(message, "denied request")) {
    const std::string type = has(message, "ValidatingAdmissionPolicy '") ? "Validating" : "Mutating";
    follow_policy(
        q, to_lower(type), name, message,
        add("RefusedByPolicy", "The " + type + "AdmissionPolicy " + name + " refuses " + what + "."));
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
    Finding& finding =
        add("MissingServiceAccount", "The ServiceAccount " + account + " for " + what + " does not exist.");
    q.offer_undelete(finding, "serviceaccounts", ns, account);
    finding.step("Create it, or correct serviceAccountName.",
                 account.starts_with('-') ? "" : command({"create", "serviceaccount", account}, ns));
  } else if (const std::string priority = between(message, "no PriorityClass with name ", " ");
             !priority.empty()) {
    add("MissingPriorityClass", "The PriorityClass " + priority + " for " + what + " does not exist.")
        .step("Set priorityClassName to one that exists.", command({"get", "priorityclasses"}));
  } else if (has(message, " usage per ") || has(message, "limit to request ratio")) {
    add("RefusedByLimitRange", "A LimitRange of the namespace refuses " + what + ".")
        .step("Keep the requests and limits within its bounds.", command({"describe", "limitranges"}, ns));
  } else if (cannot_delete_pods(owner)) {
    add("Refused", "The api-server refuses " + what + ".")
        .step("Remove the obstacle that the message names.");
  } else {
    advise_change(add("Refused", "The api-server refuses " + what + "."), workload,
                  "Correct what the message names.");
  }
}

}  // namespace coxswain::why
