#include "libs/registry/read/parse_share.h"

#include "libs/registry/authentication/account_user.h"

namespace coxswain::registry {
namespace {

// Watches that parse objects get a third of the thread's time.
constexpr std::int64_t kParts = 3;

}  // namespace

ParseShares::Share& ParseShares::share_of(std::string_view user) {
  const bool daemon = user.starts_with("system:") && !user.starts_with(kAccountUserPrefix);
  return daemon ? daemons_ : users_;
}

std::int64_t ParseShares::wait_ms(const std::string& user, std::int64_t now_ms) {
  const std::lock_guard lock(mutex_);
  const Share& share = share_of(user);
  const auto next = share.next_ms.find(user);
  return next == share.next_ms.end() ? 0 : std::max<std::int64_t>(next->second - now_ms, 0);
}

void ParseShares::parsed(const std::string& user, std::int64_t began_ms, std::int64_t ended_ms) {
  const std::int64_t took_ms = ended_ms - began_ms;
  if (took_ms <= 0) return;
  const std::lock_guard lock(mutex_);
  Share& share = share_of(user);
  while (!share.order.empty() && share.order.begin()->first <= ended_ms)
    share.next_ms.erase(share.order.extract(share.order.begin()).value().second);
  std::int64_t& next_ms = share.next_ms[user];
  share.order.erase({next_ms, user});
  // Counts the waiting users plus this user.
  const auto users = static_cast<std::int64_t>(share.order.size()) + 1;
  // A quick watch must not shorten the delay that another watch has caused.
  next_ms = std::max(next_ms, ended_ms + took_ms * (kParts * users - 1));
  share.order.insert({next_ms, user});
}

}  // namespace coxswain::registry
