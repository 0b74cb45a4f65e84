// Protects the device files that a container runtime relies on.
#pragma once

#include <string>

namespace coxswain::kubelet {

// Whether a mount at this path of a container would replace such a device. runc before 1.2.8 follows symlinks
// that replace them, with the privileges of the node (CVE-2025-31133, CVE-2025-52565).
bool replaces_devices(const std::string& target);

}  // namespace coxswain::kubelet
