// Limits the kubelet's CPU time for the probes of each pod, because a pod decides what its answers cost.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libs/common/base/token_bucket.h"

namespace coxswain::kubelet {

class ProbeBudget {
 public:
  void charge(const std::string& pod_uid, std::int64_t cpu_us, std::int64_t now_ms) {
    TokenBucket& bucket = buckets_.try_emplace(pod_uid, kBurstMs * kShare).first->second;
    bucket.take(static_cast<double>(cpu_us) * kShare / 1000, now_ms);
  }
  // Returns how long the pod's next probe must wait.
  std::int64_t delay_ms(const std::string& pod_uid, std::int64_t now_ms) const {
    const auto found = buckets_.find(pod_uid);
    return found == buckets_.end() ? 0 : found->second.debt_ms(now_ms);
  }
  // Only time ends a debt, so a pod gains nothing by restarting its containers.
  void forget_repaid(std::int64_t now_ms) {
    std::erase_if(buckets_, [&](const auto& entry) { return entry.second.is_full(now_ms); });
  }

 private:
  static constexpr double kShare = 20;     // a pod gets a twentieth of a core
  static constexpr double kBurstMs = 250;  // the CPU time that a pod may use in advance

  std::map<std::string, TokenBucket> buckets_;  // by the uid of the pod
};

}  // namespace coxswain::kubelet
