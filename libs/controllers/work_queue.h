// A queue of keys to reconcile. A key is handed to one worker at a time; if it is added meanwhile, it is
// requeued once, after done(). Failed keys are retried with a per-key back-off. Namespaces (the part of a key
// before its '/') are served round-robin, so that one with very many keys does not hold up the others. Keys
// whose last reconciliation was slow wait behind the other keys.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "libs/common/base/clock.h"

namespace coxswain {

struct WorkQueueOptions {
  std::int64_t backoff_min_ms = 5;  // doubles with each failure in a row
  std::int64_t backoff_max_ms = 1'000'000;
  std::size_t capacity = 1'000'000;  // the maximum number of waiting keys; add() refuses more
  // Finds the namespace of a key that does not begin with it. It must not use the queue, which is locked.
  std::function<std::string(const std::string& key)> namespace_of;
};

// Thread-safe. With a ManualClock, call wake() after moving it.
class WorkQueue {
 public:
  explicit WorkQueue(WorkQueueOptions options = {}, Clock& clock = system_clock());
  ~WorkQueue();

  bool add(const std::string& key);  // returns false if the queue is full or shut down
  // If a key is delayed more than once, the earliest due time wins. Delays are capped at kLongestDelayMs, so
  // that the key of a deleted object does not stay queued for years. A worker that gets a key too early must
  // delay it again.
  static constexpr std::int64_t kLongestDelayMs = 1'000'000;
  void add_after(const std::string& key, std::int64_t delay_ms);
  void add_backoff(const std::string& key);  // adds the key after its next back-off delay
  void forget(const std::string& key);       // resets the back-off; call it after a success
  int failures(const std::string& key) const;

  // Blocks until a key is due; nullopt after shutdown() or when `stop` is requested. The caller must
  // call done(key).
  std::optional<std::string> get(std::stop_token stop = {});
  void done(const std::string& key);

  void shutdown();  // get() answers nullopt from now on
  void wake();
  std::size_t size() const;  // the number of due keys that wait for a worker
  bool idle() const;         // nothing due, processing or delayed

 private:
  class Impl;  // keeps the implementation out of this header
  const std::unique_ptr<Impl> impl_;
};

}  // namespace coxswain
