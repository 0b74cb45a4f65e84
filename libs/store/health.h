// The health of the built-in store, for supervisors and for /metrics. It complements Stats.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/store/store.h"

namespace coxswain::store {

struct StoreHealth {
  std::uint64_t data_bytes = 0;      // the memory that the current keys and values take
  std::uint64_t max_data_bytes = 0;  // writes that add data are refused above this; 0: there is no limit
  // Why this process must be restarted before the store can continue; empty: no restart is needed. It is not
  // set where a restart would not help: a full disk, a lost quorum, damaged data.
  std::string needs_restart;
};

class HealthReport {
 public:
  virtual ~HealthReport() = default;
  virtual StoreHealth health() const = 0;  // any thread
  // Returns the part of StoreHealth::data_bytes that the keys with these prefixes take. Any thread.
  virtual std::uint64_t data_bytes_of(const std::vector<std::string>& prefixes) const = 0;
};

// Returns the health of `store`. A store that does not report its health counts as healthy.
inline StoreHealth health_of(const Store& store) {
  const auto* const report = dynamic_cast<const HealthReport*>(&store);
  return report == nullptr ? StoreHealth() : report->health();
}

inline std::uint64_t data_bytes_of(const Store& store, const std::vector<std::string>& prefixes) {
  const auto* const report = dynamic_cast<const HealthReport*>(&store);
  return report == nullptr ? 0 : report->data_bytes_of(prefixes);
}

}  // namespace coxswain::store
