// How long a repeated task pauses, so that it takes only a small part of the node's time.
#pragma once

#include <algorithm>
#include <cstdint>

namespace coxswain::kubelet {

// The pause after a run of `took_ms`, so that the task uses 2 % of one CPU, however much there is to do.
inline std::int64_t rest_ms(std::int64_t took_ms, std::int64_t most_ms) {
  return std::min(took_ms * 50, most_ms);
}

}  // namespace coxswain::kubelet
