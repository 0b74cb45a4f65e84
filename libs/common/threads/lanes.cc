#include "libs/common/threads/lanes.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <system_error>
#include <utility>
#include <vector>

#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"

namespace coxswain {
namespace {

constexpr auto kIdleTime = std::chrono::seconds(10);  // an idle thread ends after this time

// An exception must not crash the kubelet. The task that threw is retried, because a pod waits for its
// result.
void run_to_end(const Lanes::Task& task, const std::stop_token& stop) {
  constexpr std::int64_t kLongestPauseMs = 60'000;
  std::int64_t pause_ms = 250;
  while (!contain("task of a pod", [&] { task(stop); }) && sleep_for_ms(pause_ms, stop))
    pause_ms = std::min(2 * pause_ms, kLongestPauseMs);
}

}  // namespace

void Lanes::run(const std::string& name, const std::string& owner, Task task) {
  std::unique_lock lock(mutex_);
  if (stopping_) return;
  std::shared_ptr<Lane>& lane = lanes_[name];
  if (!lane) lane = std::make_shared<Lane>();
  if (lane->running >= width_) {
    lane->waiting.push_back({owner, std::move(task)});
    return;
  }
  ++lane->running;
  ready_.push_back({name, lane, std::move(task), lane->stop.get_token()});
  if (ready_.size() > idle_) add_thread();
  changed_.notify_all();
  join_ended(lock);
}

void Lanes::add_thread() {
  threads_.emplace_back();
  const auto self = std::prev(threads_.end());
  try {
    *self = std::thread([this, self] { work(self); });
  } catch (const std::system_error&) {  // no more threads are available: an existing thread runs the task
    threads_.erase(self);
  }
}

void Lanes::work(std::list<std::thread>::iterator self) {
  std::unique_lock lock(mutex_);
  for (;;) {
    if (ready_.empty()) {
      ++idle_;
      const bool called = changed_.wait_for(lock, kIdleTime, [this] { return !ready_.empty() || stopping_; });
      --idle_;
      if (!called || ready_.empty()) break;
    }
    Ready next = std::move(ready_.front());
    ready_.pop_front();
    lock.unlock();
    run_to_end(next.task, next.stop);
    next.task = nullptr;  // destroys the task's captures outside of the lock
    lock.lock();
    Lane& lane = *next.lane;
    if (!lane.waiting.empty()) {
      next.task = std::move(lane.waiting.front().task);
      lane.waiting.pop_front();
      next.stop = lane.stop.get_token();
      ready_.push_back(std::move(next));
    } else if (--lane.running == 0) {
      lanes_.erase(next.name);
    }
  }
  ended_.splice(ended_.end(), threads_, self);
  changed_.notify_all();
}

void Lanes::join_ended(std::unique_lock<std::mutex>& lock) {
  std::list<std::thread> ended;
  ended.swap(ended_);
  lock.unlock();
  for (std::thread& thread : ended) thread.join();
  lock.lock();
}

void Lanes::end(const std::string& name) {
  std::stop_source running;
  std::list<Queued> dropped;
  {
    const std::lock_guard lock(mutex_);
    const auto known = lanes_.find(name);
    if (known == lanes_.end()) return;
    running.swap(known->second->stop);
    dropped.swap(known->second->waiting);
  }
  running.request_stop();
}

void Lanes::drop_queued(const std::string& name, const std::string& owner) {
  std::list<Queued> dropped;  // destroyed outside of the lock
  const std::lock_guard lock(mutex_);
  const auto known = lanes_.find(name);
  if (known == lanes_.end()) return;
  std::list<Queued>& waiting = known->second->waiting;
  for (auto next = waiting.begin(); next != waiting.end();) {
    if (const auto at = next++; at->owner == owner) dropped.splice(dropped.end(), waiting, at);
  }
}

bool Lanes::busy(const std::string& name) {
  const std::lock_guard lock(mutex_);
  return lanes_.contains(name);
}

void Lanes::stop() {
  std::vector<std::string> names;
  std::deque<Ready> dropped;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    dropped.swap(ready_);
    for (const auto& [name, lane] : lanes_) names.push_back(name);
  }
  changed_.notify_all();
  for (const std::string& name : names) end(name);
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return threads_.empty(); });
  join_ended(lock);
}

}  // namespace coxswain
