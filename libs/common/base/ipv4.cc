#include "libs/common/base/ipv4.h"

#include <arpa/inet.h>

#include "libs/common/base/strings.h"

namespace coxswain {

std::optional<Ipv4Address> parse_ipv4(std::string_view text) {
  in_addr address{};
  // inet_pton stops at a zero byte.
  if (text.contains('\0') || ::inet_pton(AF_INET, std::string(text).c_str(), &address) != 1)
    return std::nullopt;
  return ntohl(address.s_addr);
}

std::string ipv4_text(Ipv4Address address) {
  const std::uint32_t swapped = htonl(address);
  char text[INET_ADDRSTRLEN] = {};
  ::inet_ntop(AF_INET, &swapped, text, sizeof text);
  return text;
}

Ipv4Range Ipv4Range::parse(std::string_view cidr) {
  if (cidr.find('/') != cidr.rfind('/')) return {};
  const auto parts = split(cidr, '/');
  if (parts.size() != 2) return {};
  const auto address = parse_ipv4(parts[0]);
  const auto length = parse_int64(parts[1]);
  if (!address || !length || *length < 1 || *length > 32) return {};
  const Ipv4Address mask = ~Ipv4Address{0} << (32 - *length);
  return {*address & mask, static_cast<int>(*length)};
}

bool Ipv4Range::contains(Ipv4Address address) const {
  return length != 0 && (address ^ network) >> (32 - length) == 0;
}

}  // namespace coxswain
