// A node whose runtime pulls from a registry with a public and a private image.
#pragma once

#include <atomic>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "services/kubelet/pods/test_node.h"

namespace coxswain::kubelet {

inline const std::string kPrivateImage = "r.io/private:1", kPublicImage = "r.io/public:1";

inline const std::string kPassword = "correct-horse";

// Like Docker, this runtime finds an image by any of its names or by a prefix of its id. In its registry,
// kPublicImage is public, and kPrivateImage needs the password.
class RuntimeWithRegistry : public FakeRuntime {
 public:
  using FakeRuntime::FakeRuntime;
  Result<std::optional<ImageInfo>> find_image(const std::string& reference) override;
  Result<std::vector<ImageInfo>> images() override;
  Result<void> pull(const std::string& reference, const std::optional<Credentials>& credentials,
                    std::stop_token stop) override;
  // The names move to the image with this id.
  void put(const std::string& id, const std::vector<std::string>& names);

  const std::string digest = "sha256:" + std::string(64, 'd');
  std::atomic<int> pulls{0};
  std::atomic<bool> hangs{false}, hanging{false};  // the image is there, and the pull does not return

 private:
  std::mutex images_mutex_;
  std::map<std::string, std::set<std::string>> names_;  // by image id
};

struct NodeWithRegistry : Node {
  NodeWithRegistry();
  ~NodeWithRegistry();
  // Call it only while no kubelet runs.
  void set_secret(const std::string& name, const std::string& password);
  void restart();
  std::shared_ptr<v1::Pod> new_pod(const std::string& image, const std::string& secret = "",
                                   const std::string& policy = "IfNotPresent");
  // Returns "Running", or the waiting reason of the pod's container.
  std::string outcome(const std::shared_ptr<v1::Pod>& wanted);
  std::string outcome(const std::string& image, const std::string& secret = "",
                      const std::string& policy = "IfNotPresent");
  std::vector<std::filesystem::path> records() const;

  RuntimeWithRegistry docker{clock};
  int pods = 0;
};

}  // namespace coxswain::kubelet
