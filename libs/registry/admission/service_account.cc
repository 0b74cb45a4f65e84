// The ServiceAccount of a new pod must exist, and is "default" if the pod names none. The pod gets the
// account's imagePullSecrets.
#include "libs/api/rules/mirror_pod.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"
#include "libs/registry/admission/mirror_pod.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/authorization/pod_references.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostSecrets = 100;

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.writes("", "pods") || operation.old != nullptr) return {};
  json::Value& pod = operation.object;
  const std::string ns = pod.get_string_path({"metadata", "namespace"});
  json::Value& spec = pod["spec"];
  std::string name = spec.get_string("serviceAccountName");
  if (api::is_mirror_pod(pod)) return check_mirror_pod(pod);
  if (name.empty()) name = "default";
  const json::Value* account = view.find("", "serviceaccounts", ns, name);
  if (account == nullptr) {
    return "error looking up service account " + ns + "/" + name + ": serviceaccount \"" + name +
           "\" not found";
  }
  spec.set("serviceAccountName", name);
  spec.set("serviceAccount", name);
  const json::Array& secrets = list_at(*account, "imagePullSecrets");
  if (!list_at(spec, "imagePullSecrets").empty() || secrets.empty()) return {};
  // Limits the number of copied Secret names, so that a small request cannot produce a large object.
  if (secrets.size() > kMostSecrets) {
    return "service account " + ns + "/" + name + " has " + std::to_string(secrets.size()) +
           " imagePullSecrets, and a pod gets at most " + std::to_string(kMostSecrets) +
           " from its service account: name those that it needs in spec.imagePullSecrets";
  }
  spec.set("imagePullSecrets", json::Value(secrets));
  return {};
}

// An annotation of the account can restrict its pods to the Secrets that the account lists.
std::string check_mountable_secrets(AdmissionView& view, const Operation& operation) {
  const bool debugs = operation.group.empty() && operation.resource == "pods" &&
                      operation.subresource == "ephemeralcontainers";
  if (!debugs && (!operation.writes("", "pods") || operation.old != nullptr)) return {};
  const std::string name = operation.object.get_string_path({"spec", "serviceAccountName"});
  const json::Value* account = view.find("", "serviceaccounts", operation.ns, name);
  if (account == nullptr) return {};
  const std::string enforces =
      account->get_string_path({"metadata", "annotations", "kubernetes.io/enforce-mountable-secrets"});
  if (enforces != "1" && !iequals(enforces, "t") && !iequals(enforces, "true")) return {};
  for (const std::string_view part :
       {"ephemeralContainers", "initContainers", "containers", "volumes", "imagePullSecrets"}) {
    TextSet allowed;
    for (const json::Value& one : list_at(*account, part == "imagePullSecrets" ? part : "secrets"))
      allowed.insert(one.get_string("name"));
    json::Value pod;
    pod["spec"].set(part, json::list_at_path(operation.object, {"spec", part}));
    for (const PodReference& used : references_of(pod)) {
      if (used.resource == "secrets" && !allowed.contains(used.name))
        return "secret \"" + used.name + "\" is not allowed because service account " + name +
               " does not reference that secret";
    }
    if (debugs) break;
  }
  return {};
}

// A mirror pod is checked again, because a webhook or a policy may have changed it.
std::string check_references(AdmissionView& view, const Operation& operation) {
  if (operation.writes("", "pods") && operation.old == nullptr && api::is_mirror_pod(operation.object))
    return check_mirror_pod(operation.object);
  return check_mountable_secrets(view, operation);
}

}  // namespace

AdmissionPlugin service_account() {
  return {.name = "ServiceAccount", .order = 20, .mutate = mutate, .validate = check_references};
}

}  // namespace coxswain::registry
