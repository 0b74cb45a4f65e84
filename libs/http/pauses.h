// Streams whose client may stop reading for a while, because a person reads its output.
#pragma once

#include <cstdint>

#include "libs/http/server.h"

namespace coxswain::http {

// For people who read a log in a pager, or leave a terminal alone for a while.
inline constexpr std::int64_t kLongestPauseMs = 4 * 3'600'000;

// An exchange that can allow pauses. An exchange that wraps another one forwards the call.
class Pausable {
 public:
  virtual void allow_pauses(std::int64_t longest_ms) = 0;

 protected:
  ~Pausable() = default;
};

// Call it before begin(). Without this call, a client that stops reading is disconnected after
// ServerOptions::write_stall_timeout_ms.
void allow_pauses(Exchange& exchange, std::int64_t longest_ms);

}  // namespace coxswain::http
