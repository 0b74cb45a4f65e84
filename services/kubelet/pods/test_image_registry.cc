#include "services/kubelet/pods/test_image_registry.h"

#include <chrono>
#include <filesystem>
#include <iterator>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include <catch2/catch.hpp>

namespace coxswain::kubelet {

Result<std::optional<ImageInfo>> RuntimeWithRegistry::find_image(const std::string& reference) {
  const std::lock_guard lock(images_mutex_);
  for (const auto& [id, names] : names_) {
    if (id == reference || names.contains(reference))
      return std::optional(ImageInfo{id, {names.begin(), names.end()}, 1, ""});
  }
  for (const auto& [id, names] : names_) {
    if (id.starts_with(reference) || id.starts_with("sha256:" + reference))
      return std::optional(ImageInfo{id, {names.begin(), names.end()}, 1, ""});
  }
  return std::optional<ImageInfo>();
}

Result<std::vector<ImageInfo>> RuntimeWithRegistry::images() {
  const std::lock_guard lock(images_mutex_);
  std::vector<ImageInfo> out;
  for (const auto& [id, names] : names_) out.push_back({id, {names.begin(), names.end()}, 1, ""});
  return out;
}

Result<void> RuntimeWithRegistry::pull(const std::string& reference,
                                       const std::optional<Credentials>& credentials, std::stop_token stop) {
  ++pulls;
  if (reference == kPublicImage) {
    put("sha256:aa", {reference, "r.io/public@" + digest});
    return {};
  }
  if (reference != kPrivateImage || !credentials || credentials->password != kPassword)
    return make_error(ErrorCode::kInternal, "no basic auth credentials");
  put("sha256:bb", {reference, "r.io/private@" + digest});
  if (!hangs) return {};
  hanging = true;
  while (!stop.stop_requested()) std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return make_error(ErrorCode::kCancelled, "cancelled");
}

void RuntimeWithRegistry::put(const std::string& id, const std::vector<std::string>& names) {
  add_image(id);
  const std::lock_guard lock(images_mutex_);
  for (const std::string& name : names) {
    add_image(name);
    for (auto& [other, old] : names_) old.erase(name);
    names_[id].insert(name);
  }
}

NodeWithRegistry::NodeWithRegistry() {
  set_secret("right", kPassword);
  set_secret("copy", kPassword);
  set_secret("wrong", "guess");
  restart();
}

NodeWithRegistry::~NodeWithRegistry() { manager.reset(); }

void NodeWithRegistry::set_secret(const std::string& name, const std::string& password) {
  v1::Secret& secret = cluster.secrets[name];
  secret.metadata.uid = "uid-of-" + name;
  secret.data[".dockercfg"] = R"({"r.io":{"username":"someone","password":")" + password + "\"}}";
}

void NodeWithRegistry::restart() {
  manager.reset();
  PodManagerOptions options;
  options.workers = 2;
  options.relist_ms = 50;
  options.clock = &clock;
  manager = std::make_unique<PodManager>(docker, cluster, *volumes, options);
  REQUIRE(manager->start().ok());
}

std::shared_ptr<v1::Pod> NodeWithRegistry::new_pod(const std::string& image, const std::string& secret,
                                                   const std::string& policy) {
  auto made = pod_from(simple());
  made->metadata.name = made->metadata.uid = "pod-" + std::to_string(++pods);
  made->spec.containers[0].image = image;
  made->spec.containers[0].imagePullPolicy = policy;
  if (!secret.empty()) made->spec.imagePullSecrets.emplace_back().name = secret;
  return made;
}

std::string NodeWithRegistry::outcome(const std::shared_ptr<v1::Pod>& wanted) {
  manager->set_pod(wanted);
  std::string out;
  eventually([&] {
    for (const auto& c : cluster.status(wanted->metadata.uid).containerStatuses)
      out = c.state.waiting ? c.state.waiting->reason : "Running";
    return !out.empty() && out != "ContainerCreating";
  });
  return out;
}

std::string NodeWithRegistry::outcome(const std::string& image, const std::string& secret,
                                      const std::string& policy) {
  return outcome(new_pod(image, secret, policy));
}

std::vector<std::filesystem::path> NodeWithRegistry::records() const {
  std::vector<std::filesystem::path> out;
  for (const auto& file : std::filesystem::recursive_directory_iterator(root / "image-pulls"))
    if (file.is_regular_file()) out.push_back(file);
  return out;
}

}  // namespace coxswain::kubelet
