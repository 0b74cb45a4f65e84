// Keeps one namespace from filling the store, even if it has no ResourceQuota (decision 0116).
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Returns how many bytes of the store a namespace may take after a write, while `free_bytes` are unused.
// A small change of an existing object may go further, so that a namespace at its limit can still scale down
// and report the status of its pods.
constexpr std::uint64_t share_of_namespace(std::uint64_t free_bytes, bool is_small_change) {
  return (is_small_change ? 7 : 3) * free_bytes;
}

// Writes through several api-servers can exceed a share before they are counted (system/surcharges.h). So
// surcharges never take all of the free bytes, or these writes would lock out the small namespaces.
constexpr std::uint64_t free_after_surcharges(std::uint64_t free_bytes, std::uint64_t surcharges) {
  return std::max(free_bytes - std::min(free_bytes, surcharges), free_bytes / 64);
}

// Returns 403 if the write would take its namespace beyond its share. `attempt.txn` must be complete.
api::ApiResult<void> check_store_share(const Attempt& attempt);

}  // namespace coxswain::registry
