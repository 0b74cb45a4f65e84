// Decides which pods keep running, and still start, while their node is short of a resource. Pure.
#pragma once

#include "services/kubelet/core/admission.h"

namespace coxswain::kubelet {

// A critical priority class is enough only for memory, because every namespace may use these classes. The
// kernel kills a pod that uses all memory, but only an eviction stops one that takes the disk or the PIDs.
inline bool is_exempt_from_pressure(const v1::Pod& pod, bool only_memory_is_short) {
  return is_critical(pod) && (only_memory_is_short || pod.metadata.namespace_ == "kube-system");
}

}  // namespace coxswain::kubelet
