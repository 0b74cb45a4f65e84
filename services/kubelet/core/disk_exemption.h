// Decides which pods keep running, and still start, while their node is short of disk. Pure.
#pragma once

#include "services/kubelet/core/admission.h"

namespace coxswain::kubelet {

// A critical priority class alone does not exempt a pod, because every namespace may use these classes. The
// kernel kills a pod that uses all memory, but only an eviction stops one that fills the disk.
inline bool is_exempt_from_disk_pressure(const v1::Pod& pod) {
  return is_critical(pod) && pod.metadata.namespace_ == "kube-system";
}

}  // namespace coxswain::kubelet
