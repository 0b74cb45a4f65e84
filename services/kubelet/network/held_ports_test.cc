#include "services/kubelet/network/held_ports.h"

#include <netinet/in.h>

#include <catch2/catch.hpp>

#include "libs/netfilter/listeners.h"

using namespace coxswain;

TEST_CASE("other daemons see a host port for as long as a pod has it") {
  const std::uint8_t protocol = GENERATE(std::uint8_t{IPPROTO_TCP}, std::uint8_t{IPPROTO_UDP});
  const netfilter::Address address = INADDR_LOOPBACK + 0x4d4d;  // no other test uses it
  const auto is_seen = [&](std::uint16_t port) {
    return netfilter::read_listeners().contains({address, protocol, port});
  };
  const kubelet::HostPorts ports = {{{address, protocol, 1999}, {}}};
  kubelet::HeldPorts held, earlier;
  earlier.set(ports);
  CHECK(is_seen(1999));
  held.set(ports);
  earlier.set({});
  CHECK_FALSE(is_seen(1999));
  held.set(ports);
  CHECK(is_seen(1999));
}
