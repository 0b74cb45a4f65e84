#include "services/kubelet/pods/images.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

#include "libs/api/rules/image_name.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"
#include "services/kubelet/core/pod_state.h"
#include "services/kubelet/core/pull_secrets.h"

namespace coxswain::kubelet {
namespace {

constexpr std::int64_t kRetryMs = 10'000;
constexpr std::int64_t kFailedPullRestMs = 2'000;  // the delay before the status shows the back-off
constexpr std::size_t kPullsAtOnce = 4;            // the limit per pod
constexpr std::size_t kMaxCredentials = 8;         // the limit per pull
constexpr std::size_t kMostPullSecretBytes = 2 << 20;

// The back-off key omits the image, because a pod can change its image any number of times.
std::string pull_key(const v1::Pod& pod, const std::string& container) {
  return pod.metadata.uid + " " + container;
}

// Whether the container's image was changed during the pull.
bool wants_other_image(const PodEntry& entry, const std::string& container, const std::string& image) {
  const v1::Container* now = entry.pod ? find_container(*entry.pod, container) : nullptr;
  return now && now->image != image;
}

void note_present(PodEntry& entry, const std::string& container, const std::string& name,
                  const ImageInfo& image) {
  StartNote& note = entry.memory.notes[container];
  note = {};
  note.image = ImageStep::kPresent;
  note.image_digest = api::image_digest(name, image.names);
  entry.image_ids[container] = image.id;
}

// As in Kubernetes, an image is accessible to pods with the same credentials, and to pods with the same
// Secret, whose password may have changed.
PullRecords::Proofs proofs_of(const Credentials& credentials, const v1::Secret& secret) {
  const auto& metadata = secret.metadata;
  return {"credentials " + std::to_string(credentials.user.size()) + " " + credentials.user +
              credentials.password,
          "secret " + metadata.uid + " " + metadata.namespace_ + "/" + metadata.name};
}

// Docker also finds an image by the beginning of its id. A pod could guess the id of a private image digit by
// digit in this way.
bool is_found_by_prefix(const std::string& name, const ImageInfo& image) {
  if (name == image.id || !(image.id.starts_with(name) || image.id.starts_with("sha256:" + name)))
    return false;
  return std::none_of(image.names.begin(), image.names.end(),
                      [&](const std::string& own) { return api::same_image_name(own, name); });
}

// Whether the runtime returned the error before the transfer began.
bool is_refusal(const Error& error) {
  return error.code == ErrorCode::kNotFound || error.code == ErrorCode::kInvalidArgument ||
         error.code == ErrorCode::kInternal;
}

}  // namespace

PodImages::PodImages(Runtime& runtime, PodApi& pod_api, PodEntries& entries, RuntimeHealth& health,
                     PullRecords& records, const Clock& clock)
    : runtime_(runtime),
      pod_api_(pod_api),
      entries_(entries),
      health_(health),
      records_(records),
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
  if (image->has_value() && may_use(*entry.pod, c.image, **image)) {
    note_present(entry, c.name, c.image, **image);
    if (!entry.observed.latest(c.name)) {
      pod_api_.event(
          *entry.pod, c.name, false, "Pulled",
          "Container image \"" + c.image + "\" already present on machine and can be accessed by the pod");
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

bool PodImages::may_use(const v1::Pod& pod, const std::string& name, const ImageInfo& image) {
  if (is_found_by_prefix(name, image)) return false;
  return records_.allows(name, image, [&] {
    PullRecords::Proofs all;
    // No warning is sent, because the event would reveal that the image is on the node.
    for (const Login& login : logins_for(pod, name, /*warn=*/false))
      all.insert(all.end(), login.proofs.begin(), login.proofs.end());
    return all;
  });
}

void PodImages::start_pull(PodEntry& entry, const v1::Container& c) {
  const std::string uid = entry.pod->metadata.uid;
  const std::string key = pull_key(*entry.pod, c.name);
  const std::int64_t now = now_ms();
  {
    const std::lock_guard lock(mutex_);
    const auto it = pulls_.find(key);
    if (it != pulls_.end() && it->second.image == c.image &&
        now < it->second.failed_ms + it->second.delay_ms) {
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
  pulling_.run(uid, [this, uid, name = c.name, image = c.image](const std::stop_token& stop) {
    pull(uid, name, image, stop);
  });
}

void PodImages::pull(const std::string& uid, const std::string& name, const std::string& image,
                     const std::stop_token& stop) {
  // The pod is looked up only now; otherwise each queued pull could keep its own version of the pod in
  // memory.
  const auto pod = entries_.pod(uid);
  if (!pod) return;
  const std::string key = pull_key(*pod, name), topic = "pull " + name + " " + image;
  const std::int64_t began = now_ms();
  const Result<ImageInfo> pulled = pull_and_record(image, logins_for(*pod, image, /*warn=*/true), stop);
  const std::int64_t ended = now_ms();
  if (pulled.ok()) {
    {
      const std::lock_guard lock(mutex_);
      pulls_.erase(key);
    }
    pod_api_.event(*pod, name, false, "Pulled",
                   "Successfully pulled image \"" + image + "\" in " + std::to_string(ended - began) + "ms");
    entries_.post(uid, topic, [name, image, found = *pulled](PodEntry& e) {
      if (!wants_other_image(e, name, image)) note_present(e, name, image, found);
    });
    return;
  }
  const std::string why = pulled.error().message;
  const std::string message = "failed to pull image \"" + image + "\": " + why;
  {
    const std::lock_guard lock(mutex_);
    if (stop.stop_requested()) return;  // forget() cleans up the pod's state
    PullBackoff& b = pulls_[key];
    if (std::exchange(b.image, image) != image) b.delay_ms = 0;
    b.delay_ms = b.delay_ms == 0 ? kBackoffFirstMs : std::min(b.delay_ms * 2, kBackoffMaxMs);
    b.failed_ms = ended;
    b.message = why;
  }
  pod_api_.event(*pod, name, true, "Failed", "Failed to pull image \"" + image + "\": " + why);
  pod_api_.event(*pod, name, true, "Failed", "Error: ErrImagePull");
  entries_.post(uid, topic, [name, image, message, ended](PodEntry& e) {
    if (wants_other_image(e, name, image)) return;
    e.memory.notes[name] = {ImageStep::kUnknown, "ErrImagePull", message, ended + kFailedPullRestMs};
  });
}

Result<std::vector<std::string>> PodImages::ids_in_repository(const std::string& image) {
  std::vector<std::string> ids;
  // A pull may replace an image that is too large to be inspected.
  const auto named = runtime_.find_image(image);
  if (!named.ok() && named.error().code != ErrorCode::kResourceExhausted) return named.error();
  if (named.ok() && named->has_value()) ids.push_back((*named)->id);
  // A hostile image can make the list unreadable, and that must not stop all pulls.
  const auto all = runtime_.images();
  if (!all.ok()) return ids;
  const std::string repository = api::image_repository(image);
  const auto is_in_it = [&](const std::string& name) { return api::image_repository(name) == repository; };
  for (const ImageInfo& one : *all)
    if (std::any_of(one.names.begin(), one.names.end(), is_in_it)) ids.push_back(one.id);
  return ids;
}

Result<ImageInfo> PodImages::pull_and_record(const std::string& image, const std::vector<Login>& logins,
                                             const std::stop_token& stop) {
  // This image is never pulled. The project does not own its name at Docker Hub, so the guestbook example
  // could otherwise run a third party's image.
  if (api::image_repository(image) == "docker.io/coxswain/guestbook") {
    return make_error(ErrorCode::kInvalidArgument,
                      "this image is not in a registry: ./dev up builds it on the node. Use the tag that "
                      "\"docker images\" shows there, with imagePullPolicy IfNotPresent");
  }
  COX_ASSIGN_OR_RETURN(const std::vector<std::string> before, ids_in_repository(image));
  COX_ASSIGN_OR_RETURN(const PullRecords::Ticket ticket, records_.begin(image, before));
  Result<void> pulled;
  PullRecords::Proofs proofs;
  bool all_refused = true;
  const auto attempt = [&](const std::optional<Credentials>& credentials) {
    pulled = runtime_.pull(image, credentials, stop);
    all_refused = all_refused && !pulled.ok() && is_refusal(pulled.error());
  };
  if (logins.empty()) attempt(std::nullopt);
  for (const Login& login : logins) {
    attempt(login.credentials);
    proofs = login.proofs;
    if (pulled.ok() || stop.stop_requested() || pulled.error().code == ErrorCode::kDeadlineExceeded) break;
  }
  if (all_refused) {
    records_.refused(ticket);
    return pulled.error();
  }
  const auto found =
      pulled.ok() ? runtime_.find_image(image) : Result<std::optional<ImageInfo>>(pulled.error());
  if (!found.ok() || !found->has_value()) {
    records_.interrupted(ticket);
    return found.ok() ? make_error(ErrorCode::kNotFound, "the image is gone right after its pull")
                      : found.error();
  }
  COX_RETURN_IF_ERROR(records_.succeeded(ticket, (*found)->id, proofs));
  return **found;
}

// The pod's credentials for an image, best first. A pod may name one Secret many times.
std::vector<PodImages::Login> PodImages::logins_for(const v1::Pod& pod, const std::string& image, bool warn) {
  const ObjectSource objects = pod_api_.objects();
  std::vector<Login> out;
  constexpr std::size_t kMostNamed = 3, kLongestName = 253;
  std::vector<std::string> missing;
  std::set<std::string_view> names;
  std::size_t bytes = 0;
  for (const auto& ref : pod.spec.imagePullSecrets) {
    if (!names.insert(ref.name).second) continue;
    if (bytes > kMostPullSecretBytes) {
      if (!warn) break;
      pod_api_.event(
          pod, "", true, "FailedToRetrieveImagePullSecret",
          "The imagePullSecret \"" + ref.name +
              "\" and all later ones are ignored, because the earlier ones already have more than " +
              std::to_string(kMostPullSecretBytes >> 20) + " MiB");
      break;
    }
    auto secret = objects.secret(pod.metadata.namespace_, ref.name);
    if (!secret) {
      if (missing.size() < kMostNamed && !ref.name.empty())
        missing.emplace_back(utf8_start(ref.name, kLongestName));
      continue;
    }
    std::vector<std::string_view> configs;
    for (const char* key : {".dockerconfigjson", ".dockercfg"}) {
      const auto it = secret->data.find(key);
      if (it == secret->data.end()) continue;
      configs.emplace_back(it->second);
      bytes += it->second.size();
    }
    std::vector<Credentials> found = credentials_for(image, configs);
    if (found.size() > kMaxCredentials) found.resize(kMaxCredentials);
    for (const Credentials& one : found) out.push_back({one, proofs_of(one, *secret)});
  }
  if (warn && !missing.empty()) {
    pod_api_.event(pod, "", true, "FailedToRetrieveImagePullSecret",
                   "Unable to retrieve some image pull secrets (" + join(missing, ", ") +
                       "); attempting to pull the image may not succeed.");
  }
  std::stable_sort(out.begin(), out.end(), [](const Login& a, const Login& b) {
    return a.credentials.server.size() > b.credentials.server.size();
  });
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
