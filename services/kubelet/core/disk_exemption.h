// Decides which pods keep running, and still start, while their node is short of disk. Pure.
#pragma once

#include "services/kubelet/core/admission.h"

namespace coxswain::kubelet {

// Every namespace may use the critical priority classes. The kernel kills a pod that uses all memory, but
// only an eviction stops one that fills the disk, so the class alone is not enough here.
inline bool is_exempt_from_disk_pressure(const v1::Pod& pod) {
  return is_critical(pod) && pod.metadata.namespace_ == "kube-system";
}

}  // namespace coxswain::kubelet
