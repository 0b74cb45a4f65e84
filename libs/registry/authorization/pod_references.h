// The objects of its namespace that a pod names. Its node may read them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::registry {

inline constexpr const char* kMirrorAnnotation = "kubernetes.io/config.mirror";

struct PodReference {
  std::string_view resource;  // such as "secrets"
  std::string name;
};

// Its ServiceAccount, Secrets, ConfigMaps, PersistentVolumeClaims and ResourceClaims. An object that the pod
// names several times is in the list several times.
std::vector<PodReference> references_of(const json::Value& pod);

// False: the pod with these stored bytes names no object with this name. It does not parse them.
bool may_refer_to(std::string_view pod_name, std::string_view pod_text, std::string_view resource,
                  std::string_view name);

}  // namespace coxswain::registry
