#include "services/kubelet/pods/images.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "libs/api/rules/image_name.h"
#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/pull_secrets.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kRetryMs = 10'000;
constexpr std::int64_t kFailedPullRestMs = 2'000;  // until the back-off shows in the status
constexpr std::size_t kPullsAtOnce = 4;            // of one pod
constexpr std::size_t kMaxCredentials = 8;         // tried for one pull
constexpr std::size_t kMostPullSecretBytes = 2 << 20;

std::string pull_key(const v1::Pod& pod, const std::string& image) { return pod.metadata.uid + " " + image; }

// The container was changed while its image was pulled.
bool wants_other_image(const PodEntry& entry, const std::string& container, const std::string& image) {
  const v1::Container* now = entry.pod ? find_container(*entry.pod, container) : nullptr;
  return now && now->image != image;
}

}  // namespace

PodImages::PodImages(Runtime& runtime, PodApi& pod_api, PodEntries& entries, RuntimeHealth& health,
                     const Clock& clock)
    : runtime_(runtime),
      pod_api_(pod_api),
      entries_(entries),
      health_(health),
      clock_(clock),
      pulling_(kPullsAtOnce) {}

void PodImages::ensure(PodEntry& entry, const v1::Container& c) {
  if (const char* problem = api::image_name_problem(c.image)) {
    const std::string message = "Failed to apply default image tag \"" + c.image +
                                "\": couldn't parse image name \"" + c.image + "\": " + problem;
    if (entry.memory.notes[c.name].reason != "InvalidImageName") {
      pod_api_.event(*entry.pod, c.name, true, "InspectFailed", message);
      pod_api_.event(*entry.pod, c.name, true, "Failed", "Error: InvalidImageName");
    }
    entry.start_failed(c.name, "InvalidImageName", message, now_ms() + kRetryMs);
    return;
  }
  std::string policy = c.imagePullPolicy;
  if (policy.empty()) policy = "IfNotPresent";
  if (policy == "Always") {
    start_pull(entry, c);
    return;
  }
  auto image = runtime_.find_image(c.image);
  if (!image.ok()) {
    health_.failed(image.error());
    entry.start_failed(c.name, "ImageInspectError", image.error().message, now_ms() + kRetryMs);
    return;
  }
  if (image->has_value()) {
    StartNote& note = entry.memory.notes[c.name];
    note = {};
    note.image = ImageStep::kPresent;
    note.image_digest = api::image_digest(c.image, (*image)->names);
    if (!entry.observed.latest(c.name)) {
      pod_api_.event(*entry.pod, c.name, false, "Pulled",
                     "Container image \"" + c.image + "\" already present on machine");
    }
    return;
  }
  if (policy == "Never") {
    const std::string message =
        "Container image \"" + c.image + "\" is not present with pull policy of Never";
    if (entry.memory.notes[c.name].reason != "ErrImageNeverPull") {
      pod_api_.event(*entry.pod, c.name, true, "ErrImageNeverPull", message);
      pod_api_.event(*entry.pod, c.name, true, "Failed", "Error: ErrImageNeverPull");
    }
    entry.start_failed(c.name, "ErrImageNeverPull", message, now_ms() + kRetryMs);
    return;
  }
  start_pull(entry, c);
}

void PodImages::start_pull(PodEntry& entry, const v1::Container& c) {
  const std::string uid = entry.pod->metadata.uid;
  const std::string key = pull_key(*entry.pod, c.image);
  const std::int64_t now = now_ms();
  {
    const std::lock_guard lock(mutex_);
    const auto it = pulls_.find(key);
    if (it != pulls_.end() && now < it->second.failed_ms + it->second.delay_ms) {
      const std::int64_t left = it->second.failed_ms + it->second.delay_ms - now;
      entry.start_failed(c.name, "ImagePullBackOff",
                         "Back-off pulling image \"" + c.image + "\": " + it->second.message,
                         now_ms() + left);
      pod_api_.event(*entry.pod, c.name, false, "BackOff", "Back-off pulling image \"" + c.image + "\"");
      return;
    }
  }
  pod_api_.event(*entry.pod, c.name, false, "Pulling", "Pulling image \"" + c.image + "\"");
  entry.memory.notes[c.name].image = ImageStep::kPulling;
  pulling_.run(uid, [this, pod = entry.pod, name = c.name, image = c.image](const std::stop_token& stop) {
    pull(*pod, name, image, stop);
  });
}

void PodImages::pull(const v1::Pod& pod, const std::string& name, const std::string& image,
                     const std::stop_token& stop) {
  const std::string uid = pod.metadata.uid;
  const std::string key = pull_key(pod, image);
  const std::int64_t began = now_ms();
  Result<void> pulled;
  const std::vector<Credentials> credentials = image_credentials(pod, image);
  if (credentials.empty()) pulled = runtime_.pull(image, std::nullopt, stop);
  for (const Credentials& own : credentials) {
    pulled = runtime_.pull(image, own, stop);
    if (pulled.ok() || stop.stop_requested()) break;
  }
  const std::int64_t ended = now_ms();
  if (pulled.ok()) {
    {
      const std::lock_guard lock(mutex_);
      pulls_.erase(key);
    }
    pod_api_.event(pod, name, false, "Pulled",
                   "Successfully pulled image \"" + image + "\" in " + std::to_string(ended - began) + "ms");
    const auto found = runtime_.find_image(image);
    const std::string digest =
        found.ok() && found->has_value() ? api::image_digest(image, (*found)->names) : "";
    entries_.post(uid, [name, image, digest](PodEntry& e) {
      if (wants_other_image(e, name, image)) return;
      e.memory.notes[name] = {};
      e.memory.notes[name].image = ImageStep::kPresent;
      e.memory.notes[name].image_digest = digest;
    });
    return;
  }
  const std::string why = pulled.error().message;
  const std::string message = "failed to pull image \"" + image + "\": " + why;
  {
    const std::lock_guard lock(mutex_);
    if (stop.stop_requested()) return;  // forget() has removed what belongs to the pod, or will do so
    PullBackoff& b = pulls_[key];
    b.delay_ms = b.delay_ms == 0 ? kBackoffFirstMs : std::min(b.delay_ms * 2, kBackoffMaxMs);
    b.failed_ms = ended;
    b.message = why;
  }
  pod_api_.event(pod, name, true, "Failed", "Failed to pull image \"" + image + "\": " + why);
  pod_api_.event(pod, name, true, "Failed", "Error: ErrImagePull");
  entries_.post(uid, [name, image, message, ended](PodEntry& e) {
    if (wants_other_image(e, name, image)) return;
    e.memory.notes[name] = {ImageStep::kUnknown, "ErrImagePull", message, ended + kFailedPullRestMs};
  });
}

// The pod's credentials for an image, best first. A pod may name one Secret many times.
std::vector<Credentials> PodImages::image_credentials(const v1::Pod& pod, const std::string& image) {
  const ObjectSource objects = pod_api_.objects();
  std::vector<std::shared_ptr<const v1::Secret>> secrets;  // `configs` points into them
  std::vector<std::string_view> configs;
  std::set<std::string_view> names;
  std::size_t bytes = 0;
  for (const auto& ref : pod.spec.imagePullSecrets) {
    if (!names.insert(ref.name).second) continue;
    if (bytes > kMostPullSecretBytes) {
      pod_api_.event(
          pod, "", true, "FailedToRetrieveImagePullSecret",
          "The imagePullSecret \"" + ref.name +
              "\" and all later ones are ignored, because the earlier ones already have more than " +
              std::to_string(kMostPullSecretBytes >> 20) + " MiB");
      break;
    }
    auto secret = objects.secret(pod.metadata.namespace_, ref.name);
    if (!secret) continue;
    for (const char* key : {".dockerconfigjson", ".dockercfg"}) {
      const auto it = secret->data.find(key);
      if (it == secret->data.end()) continue;
      configs.emplace_back(it->second);
      bytes += it->second.size();
    }
    secrets.push_back(std::move(secret));
  }
  std::vector<Credentials> out = credentials_for(image, configs);
  if (out.size() > kMaxCredentials) out.resize(kMaxCredentials);
  return out;
}

void PodImages::end_pulls(PodEntry& entry) {
  pulling_.end(entry.pod->metadata.uid);
  std::erase_if(entry.memory.notes, [](const auto& n) { return n.second.image == ImageStep::kPulling; });
}

void PodImages::forget(const std::string& pod_uid) {
  pulling_.end(pod_uid);
  const std::lock_guard lock(mutex_);
  std::erase_if(pulls_, [&](const auto& pull) { return pull.first.rfind(pod_uid + " ", 0) == 0; });
}

}  // namespace coxswain::kubelet
