#include "libs/registry/authorization/pod_references.h"

#include <utility>

#include "libs/common/json/members.h"

namespace coxswain::registry {
namespace {

using References = std::vector<PodReference>;

void add(References& out, std::string_view resource, std::string name) {
  if (!name.empty()) out.push_back({resource, std::move(name)});
}

void add_of_container(References& out, const json::Value& container) {
  for (const json::Value& from : json::list_at(container, "envFrom")) {
    add(out, "secrets", from.get_string_path({"secretRef", "name"}));
    add(out, "configmaps", from.get_string_path({"configMapRef", "name"}));
  }
  for (const json::Value& variable : json::list_at(container, "env")) {
    add(out, "secrets", variable.get_string_path({"valueFrom", "secretKeyRef", "name"}));
    add(out, "configmaps", variable.get_string_path({"valueFrom", "configMapKeyRef", "name"}));
  }
}

void add_of_volume(References& out, const json::Value& volume, const std::string& pod) {
  for (const char* source : {"secret", "azureFile"})
    add(out, "secrets", volume.get_string_path({source, "secretName"}));
  for (const char* source : {"cephfs", "cinder", "flexVolume", "iscsi", "rbd", "scaleIO", "storageos"})
    add(out, "secrets", volume.get_string_path({source, "secretRef", "name"}));
  add(out, "secrets", volume.get_string_path({"csi", "nodePublishSecretRef", "name"}));
  add(out, "configmaps", volume.get_string_path({"configMap", "name"}));
  for (const json::Value& source : json::list_at_path(volume, {"projected", "sources"})) {
    add(out, "secrets", source.get_string_path({"secret", "name"}));
    add(out, "configmaps", source.get_string_path({"configMap", "name"}));
  }
  add(out, "persistentvolumeclaims", volume.get_string_path({"persistentVolumeClaim", "claimName"}));
  if (json::object_at(volume, "ephemeral") != nullptr)
    add(out, "persistentvolumeclaims", pod + "-" + volume.get_string("name"));
}

}  // namespace

std::vector<PodReference> references_of(const json::Value& pod) {
  References out;
  add(out, "serviceaccounts", pod.get_string_path({"spec", "serviceAccountName"}));
  for (const json::Value& secret : json::list_at_path(pod, {"spec", "imagePullSecrets"}))
    add(out, "secrets", secret.get_string("name"));
  for (const char* list : {"initContainers", "containers", "ephemeralContainers"})
    for (const json::Value& container : json::list_at_path(pod, {"spec", list}))
      add_of_container(out, container);
  const std::string name = pod.get_string_path({"metadata", "name"});
  for (const json::Value& volume : json::list_at_path(pod, {"spec", "volumes"}))
    add_of_volume(out, volume, name);
  for (const json::Value& claim : json::list_at_path(pod, {"spec", "resourceClaims"}))
    add(out, "resourceclaims", claim.get_string("resourceClaimName"));
  for (const json::Value& claim : json::list_at_path(pod, {"status", "resourceClaimStatuses"}))
    add(out, "resourceclaims", claim.get_string("resourceClaimName"));
  add(out, "resourceclaims",
      pod.get_string_path({"status", "extendedResourceClaimStatus", "resourceClaimName"}));
  return out;
}

bool may_refer_to(std::string_view pod_name, std::string_view pod_text, std::string_view resource,
                  std::string_view name) {
  // No object has a quote in its name. Without quotes between the first and the last one, the search takes
  // linear time.
  if (name.find('"') != std::string_view::npos) return false;
  if (pod_text.find("\"" + std::string(name) + "\"") != std::string_view::npos) return true;
  // The claim of an ephemeral volume has a name that is not written in the pod.
  return resource == "persistentvolumeclaims" && name.starts_with(std::string(pod_name) + "-") &&
         pod_text.find("\"ephemeral\":") != std::string_view::npos;
}

}  // namespace coxswain::registry
