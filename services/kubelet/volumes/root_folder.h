// The kubelet's root folder (--root-dir) belongs to one node, and one kubelet uses it at a time.
#pragma once

#include <string>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

// A file in the root folder that contains the node's name.
inline constexpr const char* kRootLock = "kubelet.lock";
inline constexpr const char* kImagePulls = "image-pulls";  // in the root folder; see pods/pull_records.h
inline constexpr const char* kRuntimeFiles = "cri";  // in the root folder; see runtime/cri/cri_runtime.h

// Creates the folder `path` if it is missing. Other users are denied access, unless it contains files that no
// kubelet created. Returns its path without links.
Result<std::string> open_root(const std::string& path);

// Locks the folder `root` for the kubelet of `node` while the descriptor is open. If another kubelet holds
// the lock, the error says what to do.
Result<Descriptor> take_root(const std::string& root, const std::string& node);

}  // namespace coxswain::kubelet
