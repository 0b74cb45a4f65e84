#include "libs/registry/request/worker_pool.h"

#include <algorithm>
#include <chrono>

#include "libs/common/base/crash.h"
#include "libs/common/base/long_slices.h"
#include "libs/common/base/thread_cache.h"
#include "libs/common/log/contain.h"

namespace coxswain::registry {
namespace {

// One user gets half of the threads, so that a thread is always left for another user.
FairQueue::Limits shared_among(int threads, FairQueue::Limits limits) {
  limits.running_per_user = std::max(1, threads / 2);
  return limits;
}

constexpr std::chrono::seconds kLongWait{1};
// The general threads have stalled if none has begun a task for this long. Sliced work yields after 20 ms.
constexpr std::chrono::milliseconds kStall{30};

thread_local bool is_worker = false;

template <typename Condition>
void wait_for_work(std::condition_variable& wake, std::unique_lock<std::mutex>& lock,
                   const Condition& has_work) {
  if (wake.wait_for(lock, kLongWait, has_work)) return;
  lock.unlock();
  release_thread_cache();
  lock.lock();
  wake.wait(lock, has_work);
}

}  // namespace

bool WorkerPool::runs_this_thread() { return is_worker; }

WorkerPool::WorkerPool(int threads, FairQueue::Limits limits)
    : threads_wanted_(std::max(threads, 1)),
      ordinary_(shared_among(threads_wanted_, limits)),
      system_(shared_among(threads_wanted_ + 1, limits)) {}

void WorkerPool::stop() {
  // Queued tasks may own calls, so they must not be destroyed under the lock.
  FairQueue ordinary(FairQueue::Limits{}), urgent(FairQueue::Limits{});
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    std::swap(ordinary, ordinary_);
    std::swap(urgent, system_);
  }
  wake_.notify_all();
  wake_system_.notify_all();
  wake_spare_.notify_all();
  for (std::thread& thread : threads_) thread.join();
  threads_.clear();
}

bool WorkerPool::has_room(Lane lane, const std::string& user) {
  const std::lock_guard lock(mutex_);
  return !stopping_ && (lane == Lane::kSystem ? system_ : ordinary_).has_room(user);
}

bool WorkerPool::submit(Lane lane, const std::string& user, std::function<void()> task,
                        FairQueue::Order order) {
  std::unique_lock lock(mutex_);
  if (stopping_) return false;
  if (!(lane == Lane::kSystem ? system_ : ordinary_).push(user, std::move(task), order)) return false;
  start_threads();
  call_spare();
  std::condition_variable& wake = lane == Lane::kSystem && system_thread_idle_ ? wake_system_ : wake_;
  lock.unlock();  // otherwise the worker would wake up only to wait for the lock
  wake.notify_one();
  return true;
}

// Ordinary work comes first. The system lane has its own thread, and gets the other threads when they are
// idle.
FairQueue* WorkerPool::next_lane(bool system_only) {
  if (!system_only && ordinary_.has_work()) return &ordinary_;
  return system_.has_work() ? &system_ : nullptr;
}

void WorkerPool::start_threads() {
  while (static_cast<int>(threads_.size()) <= threads_wanted_)
    threads_.emplace_back([this, system_only = threads_.empty()] { run(system_only); });
  while (threads_wanted_ > 1 && static_cast<int>(threads_.size()) <= 2 * threads_wanted_)
    threads_.emplace_back([this] { run_spare(); });
}

bool WorkerPool::needs_spare() const { return busy_ == threads_wanted_ && ordinary_.has_unserved_user(); }

void WorkerPool::call_spare() {
  if (!spare_is_watching_ && needs_spare()) wake_spare_.notify_one();
}

void WorkerPool::run_turn(FairQueue& lane, std::unique_lock<std::mutex>& lock) {
  std::optional<FairQueue::Turn> turn = lane.pop();
  if (next_lane(false) != nullptr) wake_.notify_one();  // there is work for one more thread
  call_spare();
  lock.unlock();
  contain("worker", turn->task);
  turn->task = nullptr;
  lock.lock();
  lane.done(turn->user);
}

void WorkerPool::run(bool system_only) {
  report_stack_overflows();
  is_worker = true;
  if (!system_only) ask_for_long_time_slices();
  std::unique_lock lock(mutex_);
  while (true) {
    FairQueue* lane = nullptr;
    system_thread_idle_ = system_thread_idle_ || system_only;
    wait_for_work(system_only ? wake_system_ : wake_, lock,
                  [&] { return stopping_ || (lane = next_lane(system_only)) != nullptr; });
    if (stopping_) return;
    if (system_only) {
      system_thread_idle_ = false;
    } else {
      ++busy_;
      last_start_ = std::chrono::steady_clock::now();
    }
    run_turn(*lane, lock);
    if (!system_only) --busy_;
  }
}

void WorkerPool::run_spare() {
  report_stack_overflows();
  is_worker = true;
  ask_for_long_time_slices();
  std::unique_lock lock(mutex_);
  while (true) {
    wait_for_work(wake_spare_, lock, [this] { return stopping_ || (!spare_is_watching_ && needs_spare()); });
    if (stopping_) return;
    if (const auto stalls = last_start_ + kStall; std::chrono::steady_clock::now() < stalls) {
      spare_is_watching_ = true;
      wake_spare_.wait_until(lock, stalls);
      spare_is_watching_ = false;
      continue;
    }
    run_turn(ordinary_, lock);
    // This user's next task may have waited for its share, while general threads are idle.
    if (ordinary_.has_work()) wake_.notify_one();
  }
}

}  // namespace coxswain::registry
