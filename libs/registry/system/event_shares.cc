#include "libs/registry/system/event_shares.h"

namespace coxswain::registry {

bool EventShares::has_room(const std::string& ns) const {
  const std::lock_guard lock(mutex_);
  const auto found = added_.find(ns);
  return found == added_.end() || found->second < kEventBytesOfNamespace;
}

void EventShares::add(const std::string& ns, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  added_[ns] += bytes;
}

void EventShares::reset() {
  const std::lock_guard lock(mutex_);
  added_.clear();
}

}  // namespace coxswain::registry
