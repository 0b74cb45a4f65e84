// Applies a pod's fsGroup to the files of a persistent volume.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// Lets `group` read and write all files. It follows no link and enters no other mount, even while another pod
// changes the volume. It stops 64 folders deep. With `trust_top`, nothing is changed if the top folder has
// the group and its permissions.
Result<void> give_to_group(const std::string& folder, std::int64_t group, bool trust_top);

}  // namespace coxswain::kubelet
