#include "libs/netfilter/listeners.h"

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>

namespace coxswain::netfilter {
namespace {

// The kernel prints an address as 32-bit words in host byte order. An IPv6 socket accepts IPv4 clients if it
// is bound to :: or ::ffff:A.B.C.D.
std::optional<Address> listening_address(std::string_view hex) {
  const auto word = [hex](std::size_t index) {
    return ntohl(
        static_cast<Address>(std::strtoul(std::string(hex.substr(8 * index, 8)).c_str(), nullptr, 16)));
  };
  if (hex.size() == 8) return word(0);
  if (hex.size() != 32 || word(0) != 0 || word(1) != 0) return std::nullopt;
  if (word(2) == 0xffff || (word(2) == 0 && word(3) == 0)) return word(3);
  return std::nullopt;
}

void add_listeners(const char* path, std::uint8_t protocol, std::set<Listener>& out) {
  constexpr unsigned kListens = 0x0a, kNotConnected = 0x07;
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
  for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) add_listeners(path, IPPROTO_TCP, out);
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
