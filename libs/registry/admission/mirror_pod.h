// The rule for mirror pods that the plugins ServiceAccount and NodeRestriction share.
#pragma once

#include <string>

#include "libs/common/json/members.h"
#include "libs/registry/authorization/pod_references.h"

namespace coxswain::registry {

inline std::string check_mirror_pod(const json::Value& pod) {
  if (!pod.get_string_path({"spec", "serviceAccountName"}).empty())
    return "a mirror pod may not reference service accounts";
  for (const PodReference& used : references_of(pod))
    if (used.resource == "secrets") return "a mirror pod may not reference secrets";
  for (const json::Value& volume : json::list_at_path(pod, {"spec", "volumes"})) {
    const json::Value* projected = json::object_at(volume, "projected");
    if (projected == nullptr) continue;
    for (const json::Value& source : json::list_at(*projected, "sources")) {
      if (json::object_at(source, "serviceAccountToken") != nullptr)
        return "a mirror pod may not use ServiceAccountToken volume projections";
    }
  }
  return {};
}

}  // namespace coxswain::registry
