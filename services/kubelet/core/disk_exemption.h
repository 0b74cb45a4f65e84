// Decides which pods keep running, and still start, while their node is short of disk. Pure.
#pragma once

#include "services/kubelet/core/admission.h"

namespace coxswain::kubelet {

// Every namespace may use the critical priority classes. The kernel ends a pod that takes all memory, but
// only an eviction ends one that fills the disk, so the class alone is not enough here.
inline bool is_exempt_from_disk_pressure(const v1::Pod& pod) {
  return is_critical(pod) && pod.metadata.namespace_ == "kube-system";
}

}  // namespace coxswain::kubelet
