// The webhooks whose last call has failed. `coxctl doctor` reads them from /metrics, because only the
// api-server can tell whether it reaches a webhook. Thread-safe.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>

#include "libs/common/metrics/metrics.h"

namespace coxswain::registry {

class FailingWebhooks {
 public:
  // Returns whether to log the failure: once a minute for each webhook, and for at most kMost webhooks.
  // `revision` is the one that the webhook's configuration or definition had when the call began.
  bool note_failure(const std::string& name, std::int64_t revision, std::int64_t now_ms) {
    const std::lock_guard lock(mutex_);
    if (all_.size() == kMost && !all_.contains(name)) {
      const auto oldest =
          std::ranges::min_element(all_, {}, [](auto& one) { return one.second.quiet_until_ms; });
      if (now_ms < oldest->second.quiet_until_ms) return false;
      all_.erase(oldest);
    }
    State& state = all_[name];
    state.failed_ms = now_ms;
    state.revision = revision;
    if (now_ms < state.quiet_until_ms) return false;
    state.quiet_until_ms = now_ms + kLogPauseMs;
    return true;
  }

  // The entry stays, so that a webhook that fails every other call does not fill the log.
  void note_success(const std::string& name) {
    const std::lock_guard lock(mutex_);
    if (const auto found = all_.find(name); found != all_.end()) found->second.failed_ms.reset();
  }

  // Leaves out the failures of objects that have changed since, because their webhooks may never have been
  // called. `revision_of` takes the name of a webhook, and returns nullopt if its object is gone.
  template <class RevisionOf>
  std::string metrics_text(std::int64_t now_ms, const RevisionOf& revision_of) const {
    constexpr std::string_view kName = "webhook_seconds_since_failure";
    std::string out;
    metrics::family(out, kName, "gauge",
                    "The age of the last call of each webhook, if that call has failed.");
    std::unique_lock lock(mutex_);
    const auto all = all_;  // so that no call waits while the store is read
    lock.unlock();
    for (const auto& [name, state] : all) {
      if (state.failed_ms && revision_of(name) == state.revision)
        metrics::sample(out, kName, "webhook=\"" + name + "\"", (now_ms - *state.failed_ms) / 1000);
    }
    return out;
  }

 private:
  static constexpr std::size_t kMost = 256;
  static constexpr std::int64_t kLogPauseMs = 60'000;

  struct State {
    std::optional<std::int64_t> failed_ms;
    std::int64_t revision = 0, quiet_until_ms = 0;
  };

  mutable std::mutex mutex_;
  std::map<std::string, State> all_;  // by WebhookCall::name; guarded by mutex_
};

}  // namespace coxswain::registry
