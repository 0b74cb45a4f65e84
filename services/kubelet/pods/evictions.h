// Measures pods periodically, and evicts those that core/eviction.h chooses. A pod without limits is measured
// only while the node is under resource pressure. The files of each pod are counted in a separate task queue
// (lanes.h). A pod whose files take long to count is measured less often, so that its measurements use only a
// small part of one CPU.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/common/threads/lanes.h"
#include "services/kubelet/core/eviction.h"
#include "services/kubelet/pods/footprint.h"
#include "services/kubelet/pods/options.h"
#include "services/kubelet/pods/pod_entries.h"
#include "services/kubelet/volumes/volume_manager.h"

namespace coxswain::kubelet {

// Only one thread calls look(). The other methods are thread-safe.
class Evictions {
 public:
  using Evict = std::function<void(const Eviction&)>;
  Evictions(const PodEntries& entries, const VolumeManager& volumes, const PodManagerOptions& options,
            Evict evict)
      : entries_(entries), volumes_(volumes), options_(options), evict_(std::move(evict)) {}

  // Begins the measurements that are due, and the next eviction if there is a shortage. It waits for neither.
  // Returns the pause before the next call.
  std::int64_t look();
  void end(const std::string& pod_uid) { lanes_.end(pod_uid); }
  void stop() { lanes_.stop(); }

 private:
  struct Subject {
    std::shared_ptr<const v1::Pod> pod;
    std::shared_ptr<const Footprint> footprint;
    bool over = false;  // set even before the pod's worker learns of the eviction
  };
  using Subjects = std::map<std::string, Subject>;  // by pod uid
  struct Measurement {
    std::optional<std::int64_t> busy_since_ms;
    bool has_turn = false;  // the measurement is running, not queued in its lane
    std::int64_t due_ms = 0;
    std::int64_t processor_ms = 0;  // the CPU time of the last measurement
    PodUse use;
    int shortage = 0;   // the value of disk_shortage_ when the last measurement began
    bool over = false;  // the pod had finished when that measurement began
  };

  // Under disk pressure, an eviction decision waits until the existing pods are measured. Pods that arrive
  // later do not extend the wait.
  struct Wait {
    std::set<std::string> pods;
    std::int64_t until_ms = 0;
  };

  std::int64_t now_ms() const { return options_.clock->now_ms(); }
  Subjects subjects() const;
  void begin_measurements(const Subjects& pods);
  void measure(const Subject& subject, int shortage, const std::stop_token& stop);
  bool is_current(const Measurement& measurement, const Subject& subject) const;
  bool waits_for_victims(const Subjects& pods);
  bool waits_for_counts(const Subjects& pods);
  std::vector<Candidate> candidates(const Shortage& shortage, const Subjects& pods);

  const PodEntries& entries_;
  const VolumeManager& volumes_;
  const PodManagerOptions& options_;
  const Evict evict_;
  // Only look() uses these.
  int disk_shortages_ = 0;         // the number of disk shortages so far
  int disk_shortage_ = 0;          // the serial number of the current shortage; 0: none
  bool said_spared_ = false;       // the warning was logged during this shortage
  std::set<std::string> victims_;  // the pods evicted for a shortage, until they are cleared
  std::int64_t victims_until_ms_ = 0;
  std::optional<Wait> wait_;
  std::mutex mutex_;
  std::map<std::string, Measurement> measurements_;  // by pod uid; guarded by mutex_
  Lanes lanes_{1};
};

}  // namespace coxswain::kubelet
