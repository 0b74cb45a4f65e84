// Logs, proxies and webhooks open connections to other servers. These have a quarter of the file descriptors
// of the process, which clients do not get. So the two together cannot take the descriptors of the store.
#pragma once

#include <cstddef>

namespace coxswain::registry {

// At most: the socket, two with which curl is woken, and one for the queue of an upgraded connection.
inline constexpr std::size_t kDescriptorsOfPlace = 4;

constexpr std::size_t descriptors_for_backends(std::size_t limit_of_process) { return limit_of_process / 4; }

}  // namespace coxswain::registry
