// Limits how much of an answer the kernel buffers before the client can receive it. No budget counts that
// memory, so the limit must be small. But a small limit makes a large answer cost a third more time.
#pragma once

#include <cstddef>

namespace coxswain::http {

inline constexpr int kLeastUnsentBytes = 128 * 1024;
inline constexpr int kMostUnsentBytes = 1024 * 1024;
// The limit for a TLS client that has presented no certificate. There may be 20,000 such clients, and their
// answers are short.
inline constexpr int kStrangersUnsentBytes = 8 * 1024;

// Computes the limit. `sent` counts the bytes that the client has taken, and `left` those not yet passed to
// the kernel. The limit rises above the minimum only while the client reads, and never at the end of an
// answer. So the kernel never buffers more than `left`, which is charged to a memory budget.
constexpr int unsent_limit(std::size_t sent, std::size_t left) {
  return sent >= kMostUnsentBytes && left >= 2 * kMostUnsentBytes ? kMostUnsentBytes : kLeastUnsentBytes;
}

}  // namespace coxswain::http
