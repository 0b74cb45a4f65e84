#include "libs/registry/system/sieve_upkeep.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/clock.h"
#include "libs/common/base/cpu_time.h"
#include "libs/common/base/sleep.h"
#include "libs/common/log/contain.h"
#include "libs/registry/documents/selection.h"

namespace coxswain::registry {
namespace {

// For fewer objects, a list does the same work itself in about 10 ms or less.
constexpr std::int64_t kLeastObjects = 4'000;

// Returns a function that is true for `us`, unless `stop` is requested.
std::function<bool()> time_limit(std::int64_t us, const std::stop_token& stop) {
  return [end_ms = system_clock().now_ms() + us / 1000, stop] {
    return system_clock().now_ms() < end_ms && !stop.stop_requested();
  };
}

}  // namespace

bool prepare_sieves(const store::Store& store, const Catalogue& catalogue, std::int64_t least_objects,
                    const std::function<bool()>& goes_on) {
  bool is_complete = true;
  for (const CatalogueEntry& kind : catalogue.entries()) {
    const std::string prefix = key_prefix(*kind.resource, "");
    if (!kind.resource->served || store.count(prefix) < least_objects) continue;
    store::Sieve sieve = Selection().sieve(*kind.resource, *kind.strategy);
    sieve.keeps_preparing = [&] { return is_complete = goes_on(); };
    // The limit is for a store that ignores sieves.
    if (!store.range({.prefix = prefix, .limit = 1, .sieve = &sieve}).ok() || !is_complete) return false;
  }
  return true;
}

void keep_sieves_prepared(const store::Store& store, const CurrentCatalogue& catalogue,
                          const std::stop_token& stop) {
  constexpr std::int64_t kLeastWrites = 100;
  constexpr std::int64_t kSliceUs = 20'000, kPauseFactor = 24, kBusyMs = 100, kIdleMs = 500;
  // Each write adds to the time, so that the thread keeps pace with a client that creates many objects.
  // After a start, all earlier writes count.
  constexpr std::int64_t kUsPerWrite = 5, kMostCreditUs = 500'000;
  store::Revision prepared = 0, credited = 0;
  for (std::int64_t pause_ms = kBusyMs; sleep_for_ms(pause_ms, stop);) {
    pause_ms = std::min(2 * pause_ms, kIdleMs);
    contain("preparation for selectors", [&] {
      const store::Revision revision = store.revision();
      if (revision - prepared < kLeastWrites || store.count("/registry/") < kLeastObjects) return;
      const std::int64_t began_us = thread_cpu_us();
      const std::int64_t writes = std::max<std::int64_t>(revision - std::exchange(credited, revision), 0);
      const std::int64_t credit_us = std::min(writes * kUsPerWrite, kMostCreditUs);
      if (prepare_sieves(store, *catalogue.get(), kLeastObjects, time_limit(kSliceUs + credit_us, stop)))
        prepared = revision;
      pause_ms = std::max(kBusyMs, (thread_cpu_us() - began_us - credit_us) * kPauseFactor / 1000);
    });
  }
}

}  // namespace coxswain::registry
