// The kernel's connection tracking table. An entry decides where the packets of a connection go, even if the
// rules have changed since.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::netfilter {

struct Flow {
  std::uint32_t destination = 0;  // the original destination address
  std::uint16_t port = 0;         // the destination port (TCP, UDP and SCTP)
  std::uint32_t answers = 0;      // the address that replies; `destination` if there was no NAT
  std::uint32_t source = 0;       // the client
  std::uint8_t protocol = 0;
  bool answered = false;
  bool assured = false;            // traffic continued after a reply, so a full table does not evict it
  bool closed = false;             // a TCP connection that has ended
  std::string_view source_ipv6{};  // 16 bytes, valid during the call; the other addresses are 0 then
  std::uint16_t answers_port = 0;  // the port that replies
  bool picked_up = false;          // a TCP flow that began without a SYN, so `source` may be the server
};

// Deletes the IPv4 flows for which `stale` returns true, and returns their number.
Result<std::size_t> forget_flows(const std::function<bool(const Flow&)>& stale);
// Deletes stale IPv4 and IPv6 flows.
Result<std::size_t> forget_flows_with_ipv6(const std::function<bool(const Flow&)>& stale);
// Deletes only stale UDP flows. (TCP connections end by themselves.)
Result<std::size_t> forget_udp_flows(const std::function<bool(const Flow&)>& stale);

}  // namespace coxswain::netfilter
