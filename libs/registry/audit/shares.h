// Each user's share of an audit file. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>

#include "libs/common/base/text_map.h"

namespace coxswain::registry {

// A user may fill a 32nd of the file and its backups at once, and as much again every six hours. So one user
// needs more than a week to displace all events.
class AuditShares {
 public:
  explicit AuditShares(std::uint64_t total_bytes)
      : ms_per_byte_(kPeriodMs * 32.0 / static_cast<double>(total_bytes)) {}

  // Returns false, and takes nothing, if the event does not fit into what is left of the user's share.
  bool take(const std::string& user, std::size_t bytes, std::int64_t now_ms) {
    const auto now = static_cast<double>(now_ms);
    if (repaid_ms_.size() >= next_sweep_) {
      std::erase_if(repaid_ms_, [now](const auto& entry) { return entry.second <= now; });
      next_sweep_ = 2 * repaid_ms_.size() + kFewestSwept;
    }
    double& repaid = repaid_ms_[user];
    const double later = std::max(repaid, now) + static_cast<double>(bytes) * ms_per_byte_;
    if (later > now + kPeriodMs) return false;
    repaid = later;
    return true;
  }

 private:
  static constexpr double kPeriodMs = 6 * 3'600'000;
  static constexpr std::size_t kFewestSwept = 1'000;

  const double ms_per_byte_;
  TextMap<double> repaid_ms_;  // when each user's share will be whole again
  std::size_t next_sweep_ = kFewestSwept;
};

}  // namespace coxswain::registry
