#include "libs/registry/authorization/pod_references.h"

#include <algorithm>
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

ReferenceSet::ReferenceSet(std::vector<PodReference> references) {
  std::sort(references.begin(), references.end());
  references.erase(std::unique(references.begin(), references.end()), references.end());
  for (const PodReference& one : references) {
    if (groups_.empty() || groups_.back().resource != one.resource) groups_.push_back({one.resource, {}});
    groups_.back().items.push_back(
        {static_cast<std::uint32_t>(names_.size()), static_cast<std::uint32_t>(one.name.size())});
    names_ += one.name;
  }
  for (Group& group : groups_) group.items.shrink_to_fit();
  groups_.shrink_to_fit();
  names_.shrink_to_fit();
}

bool ReferenceSet::contains(std::string_view resource, std::string_view name) const {
  const auto group = std::ranges::find(groups_, resource, &Group::resource);
  const auto name_of = [this](Item item) { return std::string_view(names_).substr(item.begin, item.size); };
  return group != groups_.end() && std::ranges::binary_search(group->items, name, {}, name_of);
}

std::size_t ReferenceSet::bytes() const {
  std::size_t all = names_.size();
  for (const Group& group : groups_) all += sizeof(Group) + group.items.size() * sizeof(Item);
  return all;
}

}  // namespace coxswain::registry
