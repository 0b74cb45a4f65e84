// Chooses the imagePullSecrets credentials that match an image. Pure. Rules: registry hosts match label by
// label, `*` and `?` stand for part of a label; the port must be the same; a path matches what lies below it;
// the longest key wins (Kubernetes' "Images" documentation).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// `configs`: the values of the secrets' `.dockerconfigjson` or `.dockercfg`, in order. Damaged values are
// skipped, as are credentials that are too large for a header. The best match comes first. `server` is the
// key as written.
std::vector<Credentials> credentials_for(std::string_view image,
                                         const std::vector<std::string_view>& configs);

}  // namespace coxswain::kubelet
