// The IP addresses of this machine, as its network namespace has them now.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain {

struct InterfaceAddress {
  std::string interface;
  std::string text;                       // "10.0.0.1", "fe80::1"
  std::string ipv6;                       // the 16 raw bytes; empty for IPv4
  std::uint32_t ipv4 = 0, ipv4_mask = 0;  // in host byte order
  bool operator==(const InterfaceAddress&) const = default;
};

Result<std::vector<InterfaceAddress>> own_addresses();

// "docker0", or "br-" with the first characters of the network's id.
bool is_docker_bridge(std::string_view interface);

}  // namespace coxswain
