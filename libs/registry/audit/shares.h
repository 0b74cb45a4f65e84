// Each user's share of an audit file. Pure.
#pragma once

#include <cstdint>
#include <string>

#include "libs/common/base/text_map.h"
#include "libs/common/base/token_bucket.h"

namespace coxswain::registry {

// A user may fill a 32nd of the file and its backups at once, and as much again every six hours. So one user
// needs days to displace all events. One user can also cause requests of many nodes or
// ServiceAccounts, so each of these two groups has a quarter of the file for all of its members together.
class AuditShares {
 public:
  explicit AuditShares(std::uint64_t total_bytes) : total_bytes_(static_cast<double>(total_bytes)) {}

  // Returns false if the event does not fit into what is left of the shares. A user has a second share for
  // frequent requests, such as writes of Leases and statuses, so that they do not use up the first one.
  bool take(const std::string& user, std::size_t bytes, std::int64_t now_ms, bool is_frequent = false) {
    if (users_.size() >= next_sweep_) {
      std::erase_if(users_, [now_ms](const auto& entry) {
        return entry.second.frequent.is_full(now_ms) && entry.second.rest.is_full(now_ms);
      });
      next_sweep_ = 2 * users_.size() + kFewestSwept;
    }
    const double cost_ms = static_cast<double>(bytes) / total_bytes_ * kPeriodMs;
    User& own = users_[user];
    if (!(is_frequent ? own.frequent : own.rest).try_take(32 * cost_ms, now_ms)) return false;
    if (user.starts_with("system:node:")) return nodes_.try_take(4 * cost_ms, now_ms);
    return !user.starts_with("system:serviceaccount:") || accounts_.try_take(4 * cost_ms, now_ms);
  }

 private:
  static constexpr double kPeriodMs = 6 * 3'600'000;
  static constexpr std::size_t kFewestSwept = 1'000;

  const double total_bytes_;
  struct User {
    TokenBucket frequent{kPeriodMs}, rest{kPeriodMs};
  };
  TextMap<User> users_;
  TokenBucket nodes_{kPeriodMs}, accounts_{kPeriodMs};
  std::size_t next_sweep_ = kFewestSwept;
};

}  // namespace coxswain::registry
