// Sends pod statuses to the API from a thread of its own. It sends only the latest status of each pod, and
// only if it has changed. A very large pod whose status keeps changing is written less often.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <thread>

#include "services/kubelet/pods/pod_api.h"

namespace coxswain::kubelet {

class StatusWriter {
 public:
  explicit StatusWriter(PodApi& pod_api) : pod_api_(pod_api) {}
  ~StatusWriter() { stop(); }
  void start();
  void stop();  // first sends the queued statuses, until a request fails
  void set(std::shared_ptr<const v1::Pod> pod, v1::PodStatus status);
  // Waits until the pod's latest status has been answered; false after `timeout_ms`.
  bool flush(const std::string& uid, std::int64_t timeout_ms);
  void forget(const std::string& uid);
  v1::PodStatus latest(const std::string& uid) const;  // empty if the pod has no status yet
  // Whether the API shows `ip` as the address of this unfinished pod, or may do so. `pod` is the version from
  // the watch, which can be older than the statuses that were written.
  bool may_show_address(const v1::Pod& pod, const std::string& ip) const;

 private:
  using Clock = std::chrono::steady_clock;
  struct Item {
    std::shared_ptr<const v1::Pod> pod;
    v1::PodStatus status;
    std::string text;                 // `status` as JSON
    std::string sent;                 // the last status that the API has accepted
    std::set<std::string> addresses;  // those of `sent` and of all later statuses
    int failures = 0;
    std::uint64_t writes = 0;
    bool was_sent_ready = false;
    bool is_urgent = false;  // `status` does not wait for `paused_until`
    Clock::time_point paused_until;
    std::uint64_t turn = 0;  // within a namespace, the pod with the lowest number is written next
  };
  std::string next(Clock::time_point now) const;  // the uid of the pod to write now; "": none
  void loop(std::stop_token stop);

  PodApi& pod_api_;
  mutable std::mutex mutex_;
  std::condition_variable_any changed_;
  std::map<std::string, Item> items_;  // by uid; guarded by mutex_
  std::uint64_t turns_ = 0;            // guarded by mutex_
  std::string last_namespace_;         // the namespace of the last write; guarded by mutex_
  // After a write, its namespace lets the others go first for as long as the write took. Guarded by mutex_.
  std::map<std::string, Clock::time_point, std::less<>> yields_until_;
  std::jthread thread_;
};

}  // namespace coxswain::kubelet
