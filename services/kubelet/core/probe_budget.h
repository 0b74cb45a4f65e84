// Limits the kubelet's CPU time for the probes of each pod, because a pod decides what its answers cost.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>

namespace coxswain::kubelet {

class ProbeBudget {
 public:
  void charge(const std::string& pod_uid, std::int64_t cpu_us, std::int64_t now_ms) {
    std::int64_t& repaid_ms = repaid_ms_[pod_uid];
    repaid_ms = std::max(repaid_ms, now_ms) + cpu_us * kShare / 1000;
  }
  // Returns how long the pod's next probe must wait.
  std::int64_t delay_ms(const std::string& pod_uid, std::int64_t now_ms) const {
    const auto found = repaid_ms_.find(pod_uid);
    return found == repaid_ms_.end() ? 0
                                     : std::max<std::int64_t>(0, found->second - now_ms - kBurstMs * kShare);
  }
  // Only time ends a debt, so a pod gains nothing by restarting its containers.
  void forget_repaid(std::int64_t now_ms) {
    std::erase_if(repaid_ms_, [&](const auto& entry) { return entry.second <= now_ms; });
  }

 private:
  static constexpr std::int64_t kShare = 20;     // a pod gets a twentieth of a core
  static constexpr std::int64_t kBurstMs = 250;  // the CPU time that a pod may use in advance

  std::map<std::string, std::int64_t> repaid_ms_;  // when each pod's share covers what it has used
};

}  // namespace coxswain::kubelet
