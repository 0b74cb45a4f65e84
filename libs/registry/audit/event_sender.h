// Sends audit events to a webhook in batches, and repeats a batch until the webhook accepts it. Thread-safe.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>
#include <thread>

#include "libs/http/client.h"
#include "libs/registry/system/wake.h"

namespace coxswain::registry {

class AuditSender {
 public:
  explicit AuditSender(
      std::shared_ptr<http::Client> webhook);  // the destructor tries for 2 s to send the rest
  // Returns false if the waiting events have more than `most_waiting_bytes`.
  bool add(std::string event, std::size_t most_waiting_bytes);
  std::int64_t rejected() const { return rejected_; }  // the events that the webhook has refused permanently

 private:
  void run(const std::stop_token& stop);
  bool fill(std::string& batch);
  Result<void> send(const std::string& batch, std::int64_t timeout_ms, std::stop_token stop);

  const std::shared_ptr<http::Client> webhook_;
  std::atomic<std::int64_t> rejected_{0};
  std::int64_t batch_events_ = 0;  // used only by the sending thread
  Wake wake_;
  std::mutex mutex_;
  std::deque<std::string> waiting_;  // guarded by mutex_
  std::size_t waiting_bytes_ = 0;    // guarded by mutex_
  std::jthread thread_;              // last, because it uses the other members
};

}  // namespace coxswain::registry
