// The ports on which programs of this machine listen. A packet rule for such a port would divert their
// clients.
#pragma once

#include <compare>
#include <cstdint>
#include <set>

#include "libs/netfilter/address.h"

namespace coxswain::netfilter {

struct Listener {
  Address address = 0;  // 0: all addresses of the machine
  std::uint8_t protocol = 0;
  std::uint16_t port = 0;
  auto operator<=>(const Listener&) const = default;
};

// Ordinary users of a machine can listen on any port from 1024 up. That must not take the port from a
// Service. The caller's own user belongs to the system, because kube-proxy opens ports for health checks.
enum class Owners : std::uint8_t { kAll, kSystem };

// The TCP and UDP listeners in this network namespace that IPv4 clients can reach. It takes some
// milliseconds.
std::set<Listener> read_listeners(Owners owners = Owners::kAll);

// Whether a program listens at `place`, which must have a local address.
inline bool is_listening(const std::set<Listener>& listeners, const Listener& place) {
  return listeners.contains(place) || listeners.contains({0, place.protocol, place.port});
}

bool is_own_address(Address address);

}  // namespace coxswain::netfilter
