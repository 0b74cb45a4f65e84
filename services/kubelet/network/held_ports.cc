#include "services/kubelet/network/held_ports.h"

#include <netinet/in.h>
#include <sys/socket.h>

namespace coxswain::kubelet {
namespace {

constexpr std::size_t kMostSockets = 1000;  // the kubelet needs descriptors for other work, too

Descriptor listen_at(const HostPorts::key_type& port) {
  const bool tcp = port.protocol == IPPROTO_TCP;
  Descriptor socket(::socket(AF_INET, (tcp ? SOCK_STREAM : SOCK_DGRAM) | SOCK_CLOEXEC, 0));
  const int yes = 1, smallest = 0;
  ::setsockopt(socket.get(), SOL_SOCKET, SO_RCVBUF, &smallest, sizeof smallest);  // nothing reads the socket
  if (tcp) ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_addr.s_addr = htonl(port.address);
  place.sin_port = htons(port.port);
  if (::bind(socket.get(), reinterpret_cast<const sockaddr*>(&place), sizeof place) != 0) return {};
  if (tcp && ::listen(socket.get(), 0) != 0) return {};
  return socket;
}

}  // namespace

void HeldPorts::set(const HostPorts& ports) {
  std::erase_if(sockets_, [&ports](const auto& held) { return !ports.contains(held.first); });
  for (const auto& [port, pod] : ports) {
    if (sockets_.size() == kMostSockets) return;
    if (port.protocol == IPPROTO_SCTP || sockets_.contains(port)) continue;
    if (Descriptor socket = listen_at(port)) sockets_.emplace(port, std::move(socket));
  }
}

}  // namespace coxswain::kubelet
