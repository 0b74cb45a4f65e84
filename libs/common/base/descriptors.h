// How many files and sockets this process may have open.
#pragma once

#include <algorithm>
#include <cstddef>

namespace coxswain {

// Raises the limit to the highest that the system allows this process, and returns it. Daemons call it at
// startup; it may be called again.
std::size_t raise_descriptor_limit();

// How many descriptors may be used for connections. The rest is reserved for the daemon's files and store.
constexpr std::size_t descriptors_for_connections(std::size_t limit) {
  return limit - std::min<std::size_t>(256, limit / 2);
}

}  // namespace coxswain
