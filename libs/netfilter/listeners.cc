#include "libs/netfilter/listeners.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>

#include "libs/common/files/descriptor.h"

namespace coxswain::netfilter {
namespace {

constexpr unsigned kListens = 0x0a, kNotConnected = 0x07;  // states of a socket

// An IPv6 socket accepts IPv4 clients if it is bound to :: or ::ffff:A.B.C.D. `word` returns 32 bits of the
// address.
template <typename Word>
std::optional<Address> address_for_ipv4(const Word& word) {
  if (word(0) != 0 || word(1) != 0) return std::nullopt;
  if (word(2) == 0xffff || (word(2) == 0 && word(3) == 0)) return word(3);
  return std::nullopt;
}

// The kernel prints an address as 32-bit words in host byte order.
std::optional<Address> listening_address(std::string_view hex) {
  const auto word = [hex](std::size_t index) {
    return ntohl(
        static_cast<Address>(std::strtoul(std::string(hex.substr(8 * index, 8)).c_str(), nullptr, 16)));
  };
  if (hex.size() == 8) return word(0);
  return hex.size() == 32 ? address_for_ipv4(word) : std::nullopt;
}

// Uses sock_diag(7), because /proc/net/tcp searches the kernel's whole table of connections, even if it is
// empty. Returns false if the kernel gives no complete answer, for example without the module tcp_diag.
bool ask_for_tcp_listeners(std::uint8_t family, std::set<Listener>& out) {
  const Descriptor kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  struct Request {
    nlmsghdr header;
    inet_diag_req_v2 body;
  };
  const Request request{{sizeof(Request), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0},
                        {family, IPPROTO_TCP, 0, 0, 1u << kListens, {}}};
  if (!kernel || ::send(kernel.get(), &request, sizeof request, 0) < 0) return false;
  for (;;) {
    alignas(nlmsghdr) char buffer[8192];
    ssize_t left = ::recv(kernel.get(), buffer, sizeof buffer, MSG_DONTWAIT | MSG_TRUNC);
    if (left <= 0 || left > std::ssize(buffer)) return false;
    for (auto* part = reinterpret_cast<nlmsghdr*>(buffer); NLMSG_OK(part, left);
         part = NLMSG_NEXT(part, left)) {
      if (part->nlmsg_type == NLMSG_DONE) return *static_cast<const int*>(NLMSG_DATA(part)) >= 0;
      if (part->nlmsg_type != SOCK_DIAG_BY_FAMILY) return false;
      const inet_diag_sockid& id = static_cast<const inet_diag_msg*>(NLMSG_DATA(part))->id;
      const auto word = [&id](std::size_t index) { return ntohl(id.idiag_src[index]); };
      if (const std::optional<Address> address = family == AF_INET ? word(0) : address_for_ipv4(word))
        out.insert({*address, IPPROTO_TCP, ntohs(id.idiag_sport)});
    }
  }
}

void add_listeners(const char* path, std::uint8_t protocol, std::set<Listener>& out) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    char hex[33];
    unsigned port = 0, state = 0;
    if (std::sscanf(line.c_str(), "%*u: %32[0-9A-F]:%x %*s %x", hex, &port, &state) != 3) continue;
    // The kernel lists listeners first, so skip the connections, of which there may be very many.
    if (protocol == IPPROTO_TCP && state != kListens) return;
    if (protocol == IPPROTO_UDP && state != kNotConnected) continue;
    if (const auto address = listening_address(hex))
      out.insert({*address, protocol, static_cast<std::uint16_t>(port)});
  }
}

}  // namespace

std::set<Listener> read_listeners() {
  std::set<Listener> out;
  if (!ask_for_tcp_listeners(AF_INET, out)) add_listeners("/proc/net/tcp", IPPROTO_TCP, out);
  if (!ask_for_tcp_listeners(AF_INET6, out)) add_listeners("/proc/net/tcp6", IPPROTO_TCP, out);
  for (const char* path : {"/proc/net/udp", "/proc/net/udp6"}) add_listeners(path, IPPROTO_UDP, out);
  return out;
}

bool is_own_address(Address address) {
  const int probe = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (probe < 0) return false;
  sockaddr_in place{};
  place.sin_family = AF_INET;
  place.sin_addr.s_addr = htonl(address);
  const bool own = ::bind(probe, reinterpret_cast<const sockaddr*>(&place), sizeof place) == 0;
  ::close(probe);
  return own;
}

}  // namespace coxswain::netfilter
