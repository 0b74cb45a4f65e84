// IPv4 addresses and ranges. Addresses are in host byte order.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coxswain {

using Ipv4Address = std::uint32_t;

std::optional<Ipv4Address> parse_ipv4(std::string_view text);  // nullopt: not IPv4
std::string ipv4_text(Ipv4Address address);                    // "10.96.0.1"

struct Ipv4Range {  // "10.96.0.0/16"; a length of 0 means no range
  Ipv4Address network = 0;
  int length = 0;
  static Ipv4Range parse(std::string_view cidr);
  std::uint32_t size() const { return length == 0 ? 0 : std::uint32_t{1} << (32 - length); }
  bool contains(Ipv4Address address) const;
  bool operator==(const Ipv4Range&) const = default;
};

}  // namespace coxswain
