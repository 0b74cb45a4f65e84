#include "services/kubelet/core/pod_references.h"

#include <set>

#include "libs/api/meta/names.h"

namespace coxswain::kubelet {

PodReferences references_of(const v1::Pod& pod) {
  std::set<std::string> maps, secrets;
  for (const auto& v : pod.spec.volumes) {
    if (v.configMap) maps.insert(v.configMap->name);
    if (v.secret) secrets.insert(v.secret->secretName);
    if (!v.projected) continue;
    for (const auto& source : v.projected->sources) {
      if (source.configMap) maps.insert(source.configMap->name);
      if (source.secret) secrets.insert(source.secret->name);
    }
  }
  const auto look = [&](const auto& c) {
    for (const auto& from : c.envFrom) {
      if (from.configMapRef) maps.insert(from.configMapRef->name);
      if (from.secretRef) secrets.insert(from.secretRef->name);
    }
    for (const auto& e : c.env) {
      if (e.valueFrom && e.valueFrom->configMapKeyRef) maps.insert(e.valueFrom->configMapKeyRef->name);
      if (e.valueFrom && e.valueFrom->secretKeyRef) secrets.insert(e.valueFrom->secretKeyRef->name);
    }
  };
  for (const auto& c : pod.spec.initContainers) look(c);
  for (const auto& c : pod.spec.containers) look(c);
  for (const auto& c : pod.spec.ephemeralContainers) look(c);
  for (const auto& s : pod.spec.imagePullSecrets) secrets.insert(s.name);
  // The API would refuse requests for invalid names, and a refusal delays all other objects of the pod.
  for (std::set<std::string>* names : {&maps, &secrets})
    std::erase_if(*names,
                  [](const std::string& name) { return !api::check_dns1123_subdomain(name).empty(); });
  return {{maps.begin(), maps.end()}, {secrets.begin(), secrets.end()}};
}

}  // namespace coxswain::kubelet
