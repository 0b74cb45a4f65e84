// Real pods on a real Docker Engine: COXSWAIN_TEST_DOCKER_SOCKET names its socket, else nothing runs.
// The image is busybox from this machine (Debian's busybox-static), imported as a tar: no registry.
#pragma once

#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "services/kubelet/pods/fake_pod_api.h"
#include "services/kubelet/pods/pod_manager.h"

namespace coxswain::kubelet::docker_testing {

inline constexpr const char* kImage = "coxswain-test/busybox:1";
inline constexpr const char* kSubnet = "10.251.7.0/24";

// An image tar of one layer; the layer's digest is what `docker load` computes for itself when absent.
bool import_image(const std::string& socket);

struct Node {
  explicit Node(const std::string& socket);
  ~Node();
  void boot(const std::vector<std::shared_ptr<const v1::Pod>>& pods = {});
  bool eventually(const std::function<bool()>& done, int seconds = 30);
  bool ready(const std::string& uid);
  std::filesystem::path root;
  FakePodApi cluster;
  std::unique_ptr<Runtime> runtime;
  std::unique_ptr<VolumeManager> volumes;
  std::unique_ptr<PodManager> manager;
};

std::shared_ptr<v1::Pod> pod_from(const std::string& name, const std::string& spec);

// A container of a pod whose sandbox runs.
ContainerSpec container(Node& node, std::vector<std::string> command, int attempt = 0);

const char* socket_path();

std::string cat(Node& node, const std::string& uid, const std::string& container, const std::string& file);

}  // namespace coxswain::kubelet::docker_testing
