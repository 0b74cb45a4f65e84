// Lists Docker's images with one request at a time, because the Engine builds each list in memory, with the
// labels of all images. Callers that wait meanwhile share the result of the next request.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Thread-safe.
class ImageList {
 public:
  // Returns a list that was requested after this call began.
  Result<std::vector<ImageInfo>> read(const DockerClient& client);

 private:
  std::atomic<std::uint64_t> requests_ = 0;
  std::mutex mutex_;
  std::optional<Result<std::vector<ImageInfo>>> latest_;  // guarded by mutex_
};

}  // namespace coxswain::kubelet
