// Mounts the ServiceAccount token, the cluster's CA certificate and the namespace name into the containers of
// a new pod. Client libraries use these files to reach the API. `automountServiceAccountToken: false` in the
// pod or its ServiceAccount turns this off.
#include <algorithm>

#include "libs/api/rules/mirror_pod.h"
#include "libs/common/base/strings.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/authentication/token_volume.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {
namespace {

constexpr const char* kFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

bool wants_token(AdmissionView& view, const Operation& operation, const json::Value& spec) {
  const json::Value* own = spec.find("automountServiceAccountToken");
  if (own != nullptr) return own->is_bool() && own->as_bool();
  const json::Value* account =
      view.find("", "serviceaccounts", operation.ns, spec.get_string("serviceAccountName"));
  const json::Value* common = account == nullptr ? nullptr : account->find("automountServiceAccountToken");
  return common == nullptr || !common->is_bool() || common->as_bool();
}

// The suffix only has to make the name unique among the pod's volumes.
std::string volume_name(std::int64_t now_unix_ms) {
  std::string name = "kube-api-access-";
  const std::uint64_t hash = fnv1a_64(std::to_string(now_unix_ms));
  for (int shift = 16; shift >= 0; shift -= 4) name += "0123456789abcdef"[(hash >> shift) % 16];
  return name;
}

json::Value volume_named(const std::string& name) {
  json::Object volume;
  volume.reserve(2);
  volume.append("name", name);
  volume.append("projected", token_volume_source());
  return volume;
}

std::string mutate(AdmissionView& view, Operation& operation) {
  if (!operation.writes("", "pods") || operation.old != nullptr) return {};
  if (api::is_mirror_pod(operation.object)) return {};
  json::Value& spec = operation.object["spec"];
  if (!wants_token(view, operation, spec)) return {};
  // The pod may have the volume already: from its author, or because this plugin runs again after a webhook.
  std::string name;
  for (const json::Value& volume : list_at(spec, "volumes")) {
    // The length is limited, because the name is not validated yet and each container gets a copy of it.
    constexpr std::size_t kMostNameBytes = 63;
    std::string own = volume.get_string("name");
    if (name.empty() && own.starts_with("kube-api-access-") && own.size() <= kMostNameBytes)
      name = std::move(own);
  }
  const bool is_there = !name.empty();
  if (!is_there) name = volume_name(view.context.now_unix_ms);
  const json::Value mount = json::Value::object({{"name", name}, {"readOnly", true}, {"mountPath", kFolder}});
  bool is_used = false;
  for (const char* list : {"initContainers", "containers"}) {
    json::Value* containers = spec.find(list);
    if (containers == nullptr || !containers->is_array()) continue;
    for (json::Value& container : containers->as_array()) {
      if (!container.is_object()) continue;
      const json::Array& mounts = list_at(container, "volumeMounts");
      const bool has_own = std::any_of(mounts.begin(), mounts.end(), [](const json::Value& one) {
        return one.get_string("mountPath") == kFolder;
      });
      if (has_own) continue;
      container["volumeMounts"].push_back(mount);
      is_used = true;
    }
  }
  if (is_used && !is_there) spec["volumes"].push_back(volume_named(name));
  return {};
}

}  // namespace

AdmissionPlugin account_volume() { return {.name = "ServiceAccount", .order = 21, .mutate = mutate}; }

}  // namespace coxswain::registry
