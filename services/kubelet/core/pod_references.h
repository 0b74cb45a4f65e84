// Lists the objects that the kubelet reads for a pod. Pure.
#pragma once

#include <string>
#include <vector>

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

// The ConfigMaps and Secrets that the pod's volumes and environment name.
struct PodReferences {
  std::vector<std::string> config_maps;
  std::vector<std::string> secrets;
};
PodReferences references_of(const v1::Pod& pod);

}  // namespace coxswain::kubelet
