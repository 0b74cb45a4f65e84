// Ranges of IP addresses, such as "10.0.0.0/8". Pure.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coxswain::api {

struct Cidr {
  bool is_ipv6 = false;
  int length = 0;                        // the prefix length
  std::array<std::uint8_t, 16> bytes{};  // the unmasked address; IPv4 uses the first four bytes

  // Whether all addresses of `other` are in this range.
  bool contains(const Cidr& other) const;
  std::string to_string() const;  // the first address of the range, and the length
};

// Returns nullopt if `text` is not a CIDR. Host bits may be set, as in 10.0.0.1/8.
std::optional<Cidr> parse_cidr(std::string_view text);

}  // namespace coxswain::api
