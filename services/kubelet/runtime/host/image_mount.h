// Docker before 28 and containerd before 2.1 cannot mount an image as a volume. So the kubelet stacks the
// layers of the image itself, as they do for a container. Nothing is copied.
#pragma once

#include <string>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// Mounts `layers`, the top one first, on the empty `folder`. It is read-only.
Result<void> mount_layers(const std::vector<std::string>& layers, const std::string& folder);

}  // namespace coxswain::kubelet
