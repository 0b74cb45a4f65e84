// The images of a CRI runtime. The methods are documented in Runtime. Thread-safe.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "services/kubelet/runtime/cri/cri_client.h"

namespace coxswain::kubelet::cri {

// The name of the kubelet's own pause image. No registry can have it.
inline constexpr const char* kOwnSandboxImage = "coxswain.invalid/pause:1";

// kInvalidArgument: a container of this image could harm the node.
Result<void> check_description(const DescribedImage& image);

class Images {
 public:
  // `folder` holds temporary files.
  Images(const Client& client, std::string folder) : client_(client), folder_(std::move(folder)) {}

  Result<std::optional<DescribedImage>> find(const std::string& reference) const;
  Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                    std::stop_token stop) const;
  Result<std::vector<ImageInfo>> list() const;
  Result<void> mount(const std::string& reference, const std::string& folder) const;
  // Fails unless the container or sandbox `id` has the files of the image `reference`.
  Result<void> check_files_of(const std::string& id, const std::string& reference) const;
  Result<std::string> folder() const;
  // Imports the kubelet's pause image into containerd, if containerd's configuration may name it. containerd
  // pulls any other sandbox image itself.
  Result<void> provide_sandbox_image(const Settings& settings);

 private:
  Result<void> import_sandbox_image(const Settings& settings);

  const Client& client_;
  const std::string folder_;
  std::mutex importing_;
};

}  // namespace coxswain::kubelet::cri
