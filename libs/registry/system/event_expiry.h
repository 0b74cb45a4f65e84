// Events are removed some time after they were last written, as Kubernetes does. No other kind expires. They
// are deleted directly in the store, without the write path (write/path.h): there may be very many of them,
// and in Kubernetes, too, the store deletes them by itself.
#pragma once

#include <cstdint>
#include <mutex>
#include <utility>
#include <vector>

#include "libs/common/base/clock.h"
#include "libs/store/store.h"

namespace coxswain::registry {

class EventExpiry {
 public:
  EventExpiry(store::Store& store, Clock& clock, std::int64_t ttl_ms)
      : store_(store), clock_(clock), ttl_ms_(ttl_ms) {}

  // Removes the events that are too old, and the oldest ones of namespaces with too many. Returns their
  // number. Thread-safe; waits for the store.
  int run();

 private:
  store::Store& store_;
  Clock& clock_;
  const std::int64_t ttl_ms_;
  std::mutex mutex_;
  // The store's revision at each run. It tells the age of a write without parsing the object.
  std::vector<std::pair<std::int64_t, store::Revision>> samples_;  // guarded by mutex_; (now_ms, revision)
};

}  // namespace coxswain::registry
