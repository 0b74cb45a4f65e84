#include "libs/api/rules/cidr.h"

#include <arpa/inet.h>

#include "libs/common/base/strings.h"

namespace coxswain::api {
namespace {

// Whether the first `length` bits are equal.
bool same_prefix(const std::array<std::uint8_t, 16>& a, const std::array<std::uint8_t, 16>& b, int length) {
  for (std::size_t i = 0; length > 0; ++i, length -= 8) {
    const unsigned mask = length >= 8 ? 0xffu : 0xffu << (8 - length) & 0xffu;
    if (((a[i] ^ b[i]) & mask) != 0) return false;
  }
  return true;
}

}  // namespace

bool Cidr::contains(const Cidr& other) const {
  return is_ipv6 == other.is_ipv6 && length <= other.length && same_prefix(bytes, other.bytes, length);
}

std::string Cidr::to_string() const {
  std::array<std::uint8_t, 16> first = bytes;
  for (int bit = length; bit < 128; ++bit)
    first[static_cast<std::size_t>(bit / 8)] &= static_cast<std::uint8_t>(~(0x80u >> (bit % 8)));
  char text[INET6_ADDRSTRLEN] = {};
  inet_ntop(is_ipv6 ? AF_INET6 : AF_INET, first.data(), text, sizeof text);
  return std::string(text) + "/" + std::to_string(length);
}

std::optional<Cidr> parse_cidr(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos || slash >= INET6_ADDRSTRLEN) return std::nullopt;
  const std::string address(text.substr(0, slash));
  const std::string_view length = text.substr(slash + 1);
  const std::optional<std::uint64_t> bits = parse_uint64(length);
  if (!bits || length.size() > 3 || (length.size() > 1 && length.front() == '0') || address.contains('\0')) {
    return std::nullopt;
  }
  Cidr cidr;
  cidr.is_ipv6 = address.contains(':');
  if (inet_pton(cidr.is_ipv6 ? AF_INET6 : AF_INET, address.c_str(), cidr.bytes.data()) != 1 ||
      *bits > (cidr.is_ipv6 ? 128u : 32u)) {
    return std::nullopt;
  }
  cidr.length = static_cast<int>(*bits);
  return cidr;
}

}  // namespace coxswain::api
