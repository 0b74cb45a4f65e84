// Gets the images of containers: when to pull, with which credentials, and how long to wait after a failure.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/common/threads/lanes.h"
#include "services/kubelet/pods/pod_api.h"
#include "services/kubelet/pods/pod_entries.h"
#include "services/kubelet/pods/pull_records.h"
#include "services/kubelet/pods/runtime_health.h"
#include "services/kubelet/runtime/runtime.h"

namespace coxswain::kubelet {

// Thread-safe as long as one pod is used by one thread at a time.
class PodImages {
 public:
  PodImages(Runtime& runtime, PodApi& pod_api, PodEntries& entries, RuntimeHealth& health,
            PullRecords& records, const Clock& clock);

  // Looks for the image, and begins to pull it if the pull policy says so. An image that the pod may not use
  // counts as absent. The outcome is written to PodMemory::notes, either at once or when the pull ends.
  void ensure(PodEntry& entry, const v1::Container& container);
  // Cancels the pod's running and queued pulls. Containers that still need an image start a new pull.
  void end_pulls(PodEntry& entry);
  void forget(const std::string& pod_uid);  // the pod is gone
  bool busy(const std::string& pod_uid) { return pulling_.busy(pod_uid); }
  void stop() { pulling_.stop(); }

 private:
  struct PullBackoff {
    std::string image;
    std::int64_t delay_ms = 0;
    std::int64_t failed_ms = 0;
    std::string message;
  };
  struct Login {
    Credentials credentials;
    PullRecords::Proofs proofs;
  };
  bool may_use(const v1::Pod& pod, const std::string& name, const ImageInfo& image);
  void start_pull(PodEntry& entry, const v1::Container& container);
  void pull(const std::string& uid, const std::string& container, const std::string& image,
            const std::stop_token& stop);
  Result<ImageInfo> pull_and_record(const std::string& image, const std::vector<Login>& logins,
                                    const std::stop_token& stop);
  Result<std::vector<std::string>> ids_in_repository(const std::string& image);
  std::vector<Login> logins_for(const v1::Pod& pod, const std::string& image, bool warn);
  std::int64_t now_ms() const { return clock_.now_ms(); }

  Runtime& runtime_;
  PodApi& pod_api_;
  PodEntries& entries_;
  RuntimeHealth& health_;
  PullRecords& records_;
  const Clock& clock_;
  std::mutex mutex_;
  std::map<std::string, PullBackoff> pulls_;  // by pod uid and container; guarded by mutex_
  Lanes pulling_;                             // by pod uid
};

}  // namespace coxswain::kubelet
