// Classifies the volumes of a pod, for the admission of pods and for the code that makes the volumes. Pure.
#pragma once

#include "services/kubelet/core/model.h"

namespace coxswain::kubelet {

// Whether the kubelet writes the files of this volume.
inline bool has_files(const v1::Volume& v) { return v.configMap || v.secret || v.downwardAPI || v.projected; }

// Whether the volume must be on tmpfs.
inline bool keeps_secrets(const v1::Volume& v) { return v.secret || v.projected; }

}  // namespace coxswain::kubelet
