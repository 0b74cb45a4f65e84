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

bool counts(Owners owners, unsigned uid, unsigned port) {
  constexpr unsigned kFirstOrdinaryUid = 1000, kFirstOrdinaryPort = 1024;
  return owners == Owners::kAll || uid < kFirstOrdinaryUid || port < kFirstOrdinaryPort || uid == ::geteuid();
}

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
// empty, and the time for /proc/net/udp is quadratic. Returns false if the kernel gives no complete answer,
// for example without the module tcp_diag.
bool ask_for_listeners(std::uint8_t family, std::uint8_t protocol, Owners owners, std::set<Listener>& out) {
  const Descriptor kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  struct Request {
    nlmsghdr header;
    inet_diag_req_v2 body;
  };
  const Request request{
      {sizeof(Request), SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0},
      {family, protocol, 0, 0, 1u << (protocol == IPPROTO_TCP ? kListens : kNotConnected), {}}};
  if (!kernel || ::send(kernel.get(), &request, sizeof request, 0) < 0) return false;
  for (;;) {
    alignas(nlmsghdr) char buffer[8192];
    ssize_t left = ::recv(kernel.get(), buffer, sizeof buffer, MSG_DONTWAIT | MSG_TRUNC);
    if (left <= 0 || left > std::ssize(buffer)) return false;
    for (auto* part = reinterpret_cast<nlmsghdr*>(buffer); NLMSG_OK(part, left);
         part = NLMSG_NEXT(part, left)) {
      if (part->nlmsg_type == NLMSG_DONE) return *static_cast<const int*>(NLMSG_DATA(part)) >= 0;
      if (part->nlmsg_type != SOCK_DIAG_BY_FAMILY) return false;
      const auto& socket = *static_cast<const inet_diag_msg*>(NLMSG_DATA(part));
      const inet_diag_sockid& id = socket.id;
      if (!counts(owners, socket.idiag_uid, ntohs(id.idiag_sport))) continue;
      const auto word = [&id](std::size_t index) { return ntohl(id.idiag_src[index]); };
      if (const std::optional<Address> address = family == AF_INET ? word(0) : address_for_ipv4(word))
        out.insert({*address, protocol, ntohs(id.idiag_sport)});
    }
  }
}

void add_listeners(const std::string& path, std::uint8_t protocol, Owners owners, std::set<Listener>& out) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    char hex[33];
    unsigned port = 0, state = 0, uid = 0;
    if (std::sscanf(line.c_str(), "%*u: %32[0-9A-F]:%x %*s %x %*s %*s %*s %u", hex, &port, &state, &uid) != 4)
      continue;
    // The kernel lists listeners first, so skip the connections, of which there may be very many.
    if (protocol == IPPROTO_TCP && state != kListens) return;
    if (protocol == IPPROTO_UDP && state != kNotConnected) continue;
    if (!counts(owners, uid, port)) continue;
    if (const auto address = listening_address(hex))
      out.insert({*address, protocol, static_cast<std::uint16_t>(port)});
  }
}

}  // namespace

std::set<Listener> read_listeners(Owners owners) {
  std::set<Listener> out;
  for (const std::uint8_t protocol : {IPPROTO_TCP, IPPROTO_UDP}) {
    const std::string path = protocol == IPPROTO_TCP ? "/proc/net/tcp" : "/proc/net/udp";
    if (!ask_for_listeners(AF_INET, protocol, owners, out)) add_listeners(path, protocol, owners, out);
    if (!ask_for_listeners(AF_INET6, protocol, owners, out)) add_listeners(path + "6", protocol, owners, out);
  }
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
