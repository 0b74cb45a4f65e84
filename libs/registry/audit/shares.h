// Each user's share of an audit file. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {

// A user may fill a 32nd of the file and its backups at once, and as much again every six hours. So one user
// needs days to displace all events. One user can also cause requests of many nodes or
// ServiceAccounts, so each of these two groups has a quarter of the file for all of its members together.
class AuditShares {
 public:
  explicit AuditShares(std::uint64_t total_bytes) : total_bytes_(static_cast<double>(total_bytes)) {}

  // Returns false if the event does not fit into what is left of the shares. A user has a second share for
  // updates of Leases, so that leader election does not use up the first one.
  bool take(const std::string& user, std::size_t bytes, std::int64_t now_ms, bool updates_lease = false) {
    const auto now = static_cast<double>(now_ms);
    if (users_.size() >= next_sweep_) {
      std::erase_if(users_, [now](const auto& entry) {
        return std::max(entry.second.leases, entry.second.rest) <= now;
      });
      next_sweep_ = 2 * users_.size() + kFewestSwept;
    }
    const double part = static_cast<double>(bytes) / total_bytes_;
    User& own = users_[user];
    if (!spend(updates_lease ? own.leases : own.rest, 32 * part, now)) return false;
    if (user.starts_with("system:node:")) return spend(nodes_, 4 * part, now);
    return !user.starts_with("system:serviceaccount:") || spend(accounts_, 4 * part, now);
  }

 private:
  static constexpr double kPeriodMs = 6 * 3'600'000;
  static constexpr std::size_t kFewestSwept = 1'000;

  static bool spend(double& whole_at_ms, double part_of_share, double now_ms) {
    const double later = std::max(whole_at_ms, now_ms) + part_of_share * kPeriodMs;
    if (later > now_ms + kPeriodMs) return false;
    whole_at_ms = later;
    return true;
  }

  const double total_bytes_;
  // Each share is stored as the time at which it will be whole again.
  struct User {
    double leases = 0, rest = 0;
  };
  TextMap<User> users_;
  double nodes_ = 0, accounts_ = 0;
  std::size_t next_sweep_ = kFewestSwept;
};

}  // namespace coxswain::registry
