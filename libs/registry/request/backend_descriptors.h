// Logs, proxies and webhooks open connections to other servers. A quarter of the process's file descriptors
// is reserved for these connections, and clients get none of it. So clients and backends together cannot use
// up the descriptors that the store needs.
#pragma once

#include <cstddef>

namespace coxswain::registry {

// The most descriptors of one connection: the socket, two for libcurl's wake-up mechanism, and one for the
// queue after an upgrade.
inline constexpr std::size_t kDescriptorsOfPlace = 4;

constexpr std::size_t descriptors_for_backends(std::size_t limit_of_process) { return limit_of_process / 4; }

}  // namespace coxswain::registry
