// Threads for work that would hold up an I/O thread: parsing large objects, and other slow tasks. Users are
// served round-robin. Critical requests (leases, node status, administrators) have a thread of their own.
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "libs/registry/request/fair_queue.h"

namespace coxswain::registry {

enum class Lane { kOrdinary, kSystem };

class WorkerPool {
 public:
  // Besides `threads`, there is one thread that serves only the system lane.
  explicit WorkerPool(int threads, FairQueue::Limits limits = {});
  ~WorkerPool() { stop(); }
  // Whether submit() would take a task of this user now.
  bool has_room(Lane lane, const std::string& user);
  // Returns false if this user's queue is full; respond with 429 then. Threads start with the first task.
  bool submit(Lane lane, const std::string& user, std::function<void()> task,
              FairQueue::Order order = FairQueue::Order::kLast);
  // Drops queued tasks and waits for running ones. After that, submit() returns false. Call it only once, or
  // always from the same thread.
  void stop();
  static bool runs_this_thread();

 private:
  void run(bool system_only);
  FairQueue* next_lane(bool system_only);  // caller holds mutex_

  const int threads_wanted_;
  std::mutex mutex_;
  // guarded by mutex_
  std::condition_variable wake_;         // wakes the general threads
  std::condition_variable wake_system_;  // wakes the thread of the system lane
  bool system_thread_idle_ = false;
  FairQueue ordinary_;
  FairQueue system_;
  std::vector<std::thread> threads_;
  bool stopping_ = false;
};

}  // namespace coxswain::registry
