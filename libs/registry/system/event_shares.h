// No quota counts events, and users can make daemons write any number of them. So each namespace has a
// budget, which limits both its stored event bytes and the bytes added between two clean-ups
// (event_expiry.h).
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace coxswain::registry {

inline constexpr std::string_view kEventsPrefix = "/registry/core/events/";
inline constexpr std::size_t kEventBytesOfNamespace = 32u << 20;

// Counts the bytes that this api-server has added since its last clean-up. Thread-safe.
class EventShares {
 public:
  bool has_room(const std::string& ns) const;
  void add(const std::string& ns, std::size_t bytes);
  void reset();

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::size_t> added_;  // by namespace; guarded by mutex_
};

}  // namespace coxswain::registry
