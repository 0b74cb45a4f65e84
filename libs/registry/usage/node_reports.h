// The latest reports of kubelets. A kubelet is asked only when a client requests metrics, and at most once in
// five seconds, however many clients ask. Without requests there are no threads, but up to 32 connections
// stay until the next request.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "libs/registry/request/user_places.h"

namespace coxswain::registry {

struct Core;
struct KeptKubeletClient;
struct NodeReport;

// Thread-safe.
class NodeReports {
 public:
  // How long a request should wait for kubelets. A kubelet that was slower the last time is not waited for.
  static constexpr std::int64_t kPatienceMs = 3'000;

  UserPlaces places{4'096, 32};  // slots for requests that wait for kubelets

  // Asks the kubelets of those `nodes` whose reports are stale, and keeps copies of `waiter` until they have
  // answered or failed. Call it on a worker: the threads that it starts are stopped after the workers.
  void refresh(Core& core, const std::set<std::string>& nodes, const std::shared_ptr<void>& waiter);

  // Returns null if the node has not answered in the last minute.
  std::shared_ptr<const NodeReport> find(const std::string& node) const;

 private:
  struct Known {
    std::shared_ptr<const NodeReport> report;
    std::shared_ptr<KeptKubeletClient> kept;
    std::int64_t report_ms = 0;
    std::int64_t next_ms = 0;  // when the kubelet may be asked again
    bool is_asked = false;     // a request to the kubelet is queued or in flight
    bool is_slow = false;
    bool has_failed = false;
    std::vector<std::shared_ptr<void>> waiters;
  };
  void work(Core& core);

  std::stop_source stop_;
  mutable std::mutex mutex_;
  // Guarded by mutex_.
  std::map<std::string, Known> known_;
  std::deque<std::string> queue_;
  std::deque<std::string> slow_queue_;  // these nodes are asked only when queue_ is empty
  std::size_t threads_ = 0;
  std::int64_t swept_ms_ = 0;
};

}  // namespace coxswain::registry
