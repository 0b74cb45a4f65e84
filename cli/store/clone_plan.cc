#include "cli/store/clone_plan.h"

#include "libs/common/json/members.h"
#include "libs/registry/sealing/sealed_value.h"

namespace coxswain::cli {

InClone fate_in_clone(const store::Entry& entry) {
  const std::string_view key = entry.key;
  if (!key.starts_with("/registry/"))
    return key.starts_with("/claims/") ? InClone::kCopied : InClone::kInternal;
  if (key.starts_with("/registry/core/secrets/") || registry::sealing::is_sealed(entry.value))
    return InClone::kSealed;
  if (key.starts_with("/registry/admissionregistration.k8s.io/mutatingwebhookconfigurations/") ||
      key.starts_with("/registry/admissionregistration.k8s.io/validatingwebhookconfigurations/"))
    return InClone::kUnreachable;
  if (!key.starts_with("/registry/apiregistration.k8s.io/apiservices/")) return InClone::kCopied;
  const json::Value service = json::parse(entry.value).value_or(json::Value());
  return service.get_string_path({"spec", "service", "name"}).empty() ? InClone::kCopied
                                                                      : InClone::kUnreachable;
}

json::Value simulated_status(const json::Value& pod, const std::string& now) {
  // A pod that a real kubelet has reported stays as it was, for example with a missing image.
  if (pod.get_string_path({"spec", "nodeName"}).empty() ||
      pod.get_string_path({"status", "phase"}) != "Pending" ||
      !json::list_at_path(pod, {"status", "containerStatuses"}).empty())
    return {};
  json::Value status = json::Value::object({{"phase", "Running"}, {"startTime", now}});
  status.set("message", "This is a clone: the containers are only simulated.");
  for (const char* type : {"PodScheduled", "Initialized", "ContainersReady", "Ready"})
    status["conditions"].push_back(
        json::Value::object({{"type", type}, {"status", "True"}, {"lastTransitionTime", now}}));
  for (const json::Value& container : json::list_at_path(pod, {"spec", "containers"})) {
    json::Value& one =
        status["containerStatuses"].push_back(json::Value::object({{"name", container.get_string("name")},
                                                                   {"image", container.get_string("image")},
                                                                   {"ready", true},
                                                                   {"started", true}}));
    one["state"]["running"].set("startedAt", now);
  }
  return status;
}

}  // namespace coxswain::cli
