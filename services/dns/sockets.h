// The sockets on which coxswain-dns listens.
//
// When a socket's queue in the kernel is full, the kernel drops further packets from all senders.
// So there are many sockets at the same port, and the last byte of the sender's address chooses one of them:
// each pod of a node with a /24 has its own queue.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>

#include <cstddef>
#include <cstdint>
#include <vector>

#include "libs/common/base/ipv4.h"
#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::dns {

inline constexpr std::uint32_t kQueues = 256;
inline std::size_t queue_of(Ipv4Address sender) { return sender % kQueues; }

// Opens kQueues non-blocking sockets. `type`: SOCK_DGRAM or SOCK_STREAM. kUnavailable: another process uses
// the port. Unless `clients` is empty, the kernel drops packets from outside these networks and this machine,
// before they take up space in the queue of a pod.
Result<std::vector<Descriptor>> open_queues(int type, Ipv4Address address, std::uint16_t port,
                                            const std::vector<Ipv4Range>& clients);

sockaddr_in address_of(Ipv4Address ipv4, std::uint16_t port);
inline Ipv4Address ipv4_of(const sockaddr_in& address) { return ntohl(address.sin_addr.s_addr); }
inline const sockaddr* generic(const sockaddr_in& address) {
  return reinterpret_cast<const sockaddr*>(&address);
}

}  // namespace coxswain::dns
