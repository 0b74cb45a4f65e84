// Threads for work that would hold up an I/O thread: parsing large objects, and other slow tasks. Users are
// served round-robin. Critical requests (leases, node status, administrators) have a thread of their own.
//
// One tenant or node is several users, and not every task can be divided. So when long tasks hold all
// threads, spare threads serve the users who have none, and the kernel divides the processors (decision
// 0113).
#pragma once

#include <chrono>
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
  // Besides `threads`, there is one thread that serves only the system lane. Unless `threads` is 1, there are
  // also as many spare threads.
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
  void run_spare();
  // The callers of these functions hold mutex_.
  void start_threads();
  FairQueue* next_lane(bool system_only);
  bool needs_spare() const;
  void call_spare();
  void run_turn(FairQueue& lane, std::unique_lock<std::mutex>& lock);

  const int threads_wanted_;
  std::mutex mutex_;
  // guarded by mutex_
  std::condition_variable wake_;         // wakes the general threads
  std::condition_variable wake_system_;  // wakes the thread of the system lane
  std::condition_variable wake_spare_;
  bool system_thread_idle_ = false;
  bool spare_is_watching_ = false;                    // a spare thread waits for the general threads to stall
  int busy_ = 0;                                      // the general threads that run a task
  std::chrono::steady_clock::time_point last_start_;  // when a general thread last began a task
  FairQueue ordinary_;
  FairQueue system_;
  std::vector<std::thread> threads_;
  bool stopping_ = false;
};

}  // namespace coxswain::registry
