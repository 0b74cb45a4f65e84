#include "libs/controllers/work_queue.h"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <queue>
#include <utility>
#include <vector>

#include "libs/common/base/text_map.h"
#include "libs/common/base/turns.h"

namespace coxswain {

namespace {
constexpr std::int64_t kFullRetryMs = 100;
constexpr std::int64_t kLongMs = 50;
constexpr unsigned kSlowTurns = 10;  // while fast keys wait, one in this many dequeued keys is slow
}  // namespace

class WorkQueue::Impl {
 public:
  Impl(WorkQueueOptions options, Clock& clock) : options_(std::move(options)), clock_(clock) {}

  bool add(const std::string& key);
  void add_after(const std::string& key, std::int64_t delay_ms);
  void add_backoff(const std::string& key);
  void forget(const std::string& key);
  int failures(const std::string& key) const;
  std::optional<std::string> get(std::stop_token stop);
  void done(const std::string& key);
  void shutdown();
  void wake();
  std::size_t size() const;
  bool idle() const;

 private:
  struct Delayed {
    std::int64_t due_ms;
    std::string key;
    bool operator>(const Delayed& other) const { return due_ms > other.due_ms; }
  };
  struct Waiting {
    std::uint64_t number;  // the arrival sequence number
    std::string key;
    bool operator<(const Waiting& other) const { return number < other.number; }
  };
  bool add_locked(const std::string& key);
  void push_locked(const std::string& key);
  void move_due_locked();

  const WorkQueueOptions options_;
  Clock& clock_;
  mutable std::mutex mutex_;
  std::condition_variable_any ready_;
  // All below guarded by mutex_.
  Turns<Waiting> queue_;  // namespaces take turns
  // A separate queue for the keys in long_. Fairness between namespaces is not enough, because one user may
  // have many namespaces.
  Turns<Waiting> slow_;
  unsigned handed_out_ = 0;
  TextSet long_;  // keys whose last reconciliation was slow
  std::uint64_t arrivals_ = 0;
  TextSet dirty_;
  TextMap<std::int64_t> processing_;  // the start time of each key in progress
  std::priority_queue<Delayed, std::vector<Delayed>, std::greater<>> delayed_;
  TextMap<std::int64_t> delayed_due_;  // key -> earliest due time
  TextMap<int> failures_;
  bool shutdown_ = false;
};

WorkQueue::WorkQueue(WorkQueueOptions options, Clock& clock)
    : impl_(std::make_unique<Impl>(std::move(options), clock)) {}
WorkQueue::~WorkQueue() = default;
bool WorkQueue::add(const std::string& key) { return impl_->add(key); }
void WorkQueue::add_after(const std::string& key, std::int64_t delay_ms) { impl_->add_after(key, delay_ms); }
void WorkQueue::add_backoff(const std::string& key) { impl_->add_backoff(key); }
void WorkQueue::forget(const std::string& key) { impl_->forget(key); }
int WorkQueue::failures(const std::string& key) const { return impl_->failures(key); }
std::optional<std::string> WorkQueue::get(std::stop_token stop) { return impl_->get(std::move(stop)); }
void WorkQueue::done(const std::string& key) { impl_->done(key); }
void WorkQueue::shutdown() { impl_->shutdown(); }
void WorkQueue::wake() { impl_->wake(); }
std::size_t WorkQueue::size() const { return impl_->size(); }
bool WorkQueue::idle() const { return impl_->idle(); }

bool WorkQueue::Impl::add_locked(const std::string& key) {
  if (shutdown_) return false;
  if (dirty_.contains(key)) return true;
  if (dirty_.size() >= options_.capacity) return false;
  dirty_.insert(key);
  if (processing_.contains(key)) return true;  // done() requeues the key
  push_locked(key);
  return true;
}

void WorkQueue::Impl::push_locked(const std::string& key) {
  Turns<Waiting>& queue = long_.contains(key) ? slow_ : queue_;
  if (options_.namespace_of)
    queue.insert(options_.namespace_of(key), {++arrivals_, key});
  else
    queue.insert(namespace_of_key(key), {++arrivals_, key});
  ready_.notify_one();
}

bool WorkQueue::Impl::add(const std::string& key) {
  std::lock_guard lock(mutex_);
  return add_locked(key);
}

void WorkQueue::Impl::add_after(const std::string& key, std::int64_t delay_ms) {
  std::lock_guard lock(mutex_);
  if (shutdown_) return;
  if (delay_ms <= 0) {
    if (add_locked(key)) return;
    delay_ms = kFullRetryMs;  // the queue is full, but the key must not be lost
  }
  const std::int64_t due_ms = clock_.now_ms() + std::min(delay_ms, kLongestDelayMs);
  const auto [at, added] = delayed_due_.emplace(key, due_ms);
  if (!added) {
    if (at->second <= due_ms) return;
    at->second = due_ms;
  }
  delayed_.push({due_ms, key});
  ready_.notify_one();
}

void WorkQueue::Impl::add_backoff(const std::string& key) {
  std::int64_t delay_ms = options_.backoff_min_ms;
  {
    std::lock_guard lock(mutex_);
    const int failures = failures_[key]++;
    for (int i = 0; i < failures && delay_ms < options_.backoff_max_ms; ++i) delay_ms *= 2;
  }
  add_after(key, std::min(delay_ms, options_.backoff_max_ms));
}

void WorkQueue::Impl::forget(const std::string& key) {
  std::lock_guard lock(mutex_);
  failures_.erase(key);
}

int WorkQueue::Impl::failures(const std::string& key) const {
  std::lock_guard lock(mutex_);
  const auto at = failures_.find(key);
  return at == failures_.end() ? 0 : at->second;
}

void WorkQueue::Impl::move_due_locked() {
  const std::int64_t now_ms = clock_.now_ms();
  while (!delayed_.empty() && delayed_.top().due_ms <= now_ms) {
    const Delayed item = delayed_.top();
    delayed_.pop();
    const auto at = delayed_due_.find(item.key);
    if (at == delayed_due_.end() || at->second != item.due_ms) continue;  // superseded by an earlier due time
    // If the queue is full, the key is delayed again, because it must not be lost.
    if (!shutdown_ && !add_locked(item.key)) {
      at->second = now_ms + kFullRetryMs;
      delayed_.push({at->second, item.key});
      continue;
    }
    delayed_due_.erase(at);
  }
}

std::optional<std::string> WorkQueue::Impl::get(std::stop_token stop) {
  std::unique_lock lock(mutex_);
  while (true) {
    move_due_locked();
    if (shutdown_ || stop.stop_requested()) return std::nullopt;
    if (!queue_.empty() || !slow_.empty()) {
      const bool slow = queue_.empty() || (!slow_.empty() && ++handed_out_ % kSlowTurns == 0);
      std::string key = (slow ? slow_ : queue_).pop().key;
      dirty_.erase(key);
      processing_.emplace(key, clock_.now_ms());
      return key;
    }
    // This uses wait_for, because tests may use a manual clock. The wait is capped at a minute, because the
    // standard library returns at once from a wait of centuries.
    const std::int64_t wait_ms =
        delayed_.empty() ? 60'000
                         : std::clamp<std::int64_t>(delayed_.top().due_ms - clock_.now_ms(), 1, 60'000);
    bool woken = false;
    ready_.wait_for(lock, stop, std::chrono::milliseconds(wait_ms),
                    [&] { return std::exchange(woken, true); });
  }
}

void WorkQueue::Impl::done(const std::string& key) {
  std::lock_guard lock(mutex_);
  const auto began = processing_.find(key);
  if (began != processing_.end() && clock_.now_ms() - began->second >= kLongMs)
    long_.insert(key);
  else
    long_.erase(key);
  processing_.erase(key);
  if (dirty_.contains(key)) push_locked(key);
}

void WorkQueue::Impl::shutdown() {
  std::lock_guard lock(mutex_);
  shutdown_ = true;
  ready_.notify_all();
}

void WorkQueue::Impl::wake() {
  std::lock_guard lock(mutex_);
  ready_.notify_all();
}

std::size_t WorkQueue::Impl::size() const {
  std::lock_guard lock(mutex_);
  return queue_.size() + slow_.size();
}

bool WorkQueue::Impl::idle() const {
  std::lock_guard lock(mutex_);
  return queue_.empty() && slow_.empty() && processing_.empty() && delayed_due_.empty();
}

}  // namespace coxswain
