// Leader election on a coordination.k8s.io/v1 Lease, with the record that upstream components use, so that
// Coxswain's and upstream's components can take part in the same election.
//
// With the default times, a dead leader is replaced within 15 s. A candidate sees the last renewal at most
// one retry period late, waits for the lease duration, and then needs two calls. Flags can set upstream's 15
// s, 10 s and 2 s.
//
// A renewal is due at most one retry period after the last one, and has the whole renew deadline, as in
// client-go. So a leader stops 1.5 + 6 s after its last renewal at the latest, before another candidate may
// take the lease.
//
// Clocks of candidates are never compared: a candidate measures, on its own monotonic clock, how long
// the record has not changed.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "libs/client/api_client.h"
#include "libs/common/base/clock.h"

namespace coxswain {
class CommandLine;
}

namespace coxswain::client {

struct LeaderElectionOptions {
  std::string ns = "kube-system";
  std::string name;      // the name of the Lease, e.g. "kube-scheduler"
  std::string identity;  // unique; "" becomes <hostname>_<uuid>, kept across restart_process()
  std::int64_t lease_duration_ms = 10'000;
  std::int64_t renew_deadline_ms = 6'000;
  std::int64_t retry_period_ms = 1'500;
};

// The election settings as they are written on a command line.
struct LeaderElectionFlags {
  bool elect = true;
  std::string lease_duration = "10s";
  std::string renew_deadline = "6s";
  std::string retry_period = "1500ms";
};

// Adds upstream's flags.
void add_leader_election_flags(CommandLine& line, LeaderElectionFlags& flags);

// Returns kInvalidArgument, with the flag's name, if a duration is invalid or two candidates could lead at
// once. The renew deadline plus two retry periods must be shorter than the lease duration, which is in whole
// seconds.
Result<LeaderElectionOptions> leader_election_options(std::string lease, const LeaderElectionFlags& flags);

class LeaderElector {
 public:
  LeaderElector(ApiClient& client, LeaderElectionOptions options, Clock& clock = system_clock());

  // Waits for leadership, then runs `lead` on this thread while another thread keeps the lease renewed. The
  // stop token of `lead` fires on `stop` and when the lease is lost. Returns true if the lease was released,
  // and false if it was lost; then the caller must exit at once, because another candidate leads.
  bool run(std::stop_token stop, const std::function<void(std::stop_token)>& lead);

  // One attempt to take or renew; true while this candidate holds the lease. For run() and tests.
  bool try_acquire_or_renew(std::stop_token stop = {});
  void release();
  // Writes whether this candidate leads, in Prometheus text format. Thread-safe.
  void write_metrics(std::string& out) const;
  const std::string& identity() const { return options_.identity; }

 private:
  struct Record {
    std::string holder;
    std::int64_t duration_seconds = 0;
    std::string acquire_time;
    std::string renew_time;
    std::int64_t transitions = 0;
    bool operator==(const Record&) const = default;
  };
  // Like try_acquire_or_renew(), but fails when the clock reaches `until_ms`.
  bool try_until(std::int64_t until_ms, std::stop_token stop);
  // Renews the lease until `stop` is requested. Returns false if the lease is lost.
  bool keep_renewing(const std::stop_token& stop);
  // The time left on the holder's lease, as observed here. <= 0: the lease may be taken.
  std::int64_t lease_left_ms() const;
  // How long a candidate waits before its next attempt: no longer than the lease still lasts.
  std::int64_t retry_after_ms() const;
  static Record read(const json::Value& lease);
  json::Value write(const Record& record, const json::Value& lease) const;

  const std::shared_ptr<http::AsyncClient> transport_;  // bypasses the client's rate limit
  LeaderElectionOptions options_;
  Clock& clock_;
  std::atomic<bool> leads_{false};
  // Used by one thread at a time:
  Record observed_;
  std::optional<std::int64_t> observed_ms_;
  std::int64_t renewed_ms_ = 0;  // when the last successful write was sent
};

}  // namespace coxswain::client
