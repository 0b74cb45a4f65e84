// A container runtime reads /etc/passwd and /etc/group of an image with the privileges and the memory of the
// node. A device in their place can restart the machine (a watchdog), a FIFO blocks the runtime forever, and
// a huge file fills the memory.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <set>
#include <string>

#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// The runtime adds a container to every group that lists its user, and each group takes memory on the node.
inline constexpr std::int64_t kMostUserFileBytes = 256 << 10;

// Checks the image files in `root`, which must not change, without opening them. kInvalidArgument: reading
// /etc/passwd or /etc/group would do harm.
Result<void> check_user_files(const std::string& root);

// Thread-safe.
class UserFiles {
 public:
  // Mounts the image for a moment; an image that is named by its id is checked only once. Where the kubelet
  // cannot mount images, all images are accepted, and the log says so.
  Result<void> check(Runtime& runtime, const std::string& image);

 private:
  std::mutex mutex_;
  std::set<std::string> harmless_;  // ids of images; guarded by mutex_
  std::atomic<bool> can_mount_ = false, said_unchecked_ = false;
};

}  // namespace coxswain::kubelet
