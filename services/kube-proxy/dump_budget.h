// Decides when kube-proxy reads (dumps) conntrack to find stale UDP flows. Pure.
//
// A dump is expensive, and any user can change a UDP Service often. But while a dump waits, datagrams go to
// an address that another pod may get. So each namespace has a budget of its own. It counts dumps and not
// their time, because other namespaces can make a dump slow.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace coxswain::proxy {

class DumpBudget {
 public:
  // A namespace gets kBurst dumps at once, and then one per kPeriodMs.
  static constexpr std::int64_t kBurst = 20, kPeriodMs = 1'000;

  void request(const std::string& name_space) { accounts_[name_space].waits = true; }

  // Returns the time until the next dump: 0 if it is due, and nullopt if none was requested.
  std::optional<std::int64_t> wait_ms(std::int64_t now_ms) const {
    std::optional<std::int64_t> out;
    for (const auto& [name, account] : accounts_) {
      if (account.waits) out = std::min(out.value_or(kPeriodMs), account.wait_ms(now_ms));
    }
    return out;
  }

  // A dump serves all requests. Only the namespaces for which it was due pay for it.
  void note_dump(std::int64_t now_ms) {
    for (auto& [name, account] : accounts_) {
      if (account.waits && account.wait_ms(now_ms) == 0)
        account.full_at_ms = std::max(account.full_at_ms, now_ms) + kPeriodMs;
      account.waits = false;
    }
    std::erase_if(accounts_, [now_ms](const auto& entry) { return entry.second.full_at_ms <= now_ms; });
  }

 private:
  struct Account {
    std::int64_t full_at_ms = 0;  // when the whole burst is available again
    bool waits = false;
    std::int64_t wait_ms(std::int64_t now_ms) const {
      return std::max<std::int64_t>(0, full_at_ms - (kBurst - 1) * kPeriodMs - now_ms);
    }
  };
  std::map<std::string, Account> accounts_;  // by namespace
};

}  // namespace coxswain::proxy
