// Classifies IP addresses, and validates host names and file names. Values that end up in URLs, headers and
// file names are checked with these, when they are written and again before they are used.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "libs/api/meta/names.h"

namespace coxswain::api {

struct AddressTraits {
  bool unspecified = false;
  bool loopback = false;
  bool link_local = false;
  bool link_local_multicast = false;
  bool multicast = false;  // includes link-local multicast
  bool reserved = false;   // 0.0.0.0/8 and 240.0.0.0/4, with the broadcast address
};
// Returns nullopt if `ip` is not an IP address. An IPv4 address in IPv6 form, ::ffff:127.0.0.1, is that IPv4
// address.
std::optional<AddressTraits> address_traits(std::string_view ip);
// Returns the canonical form of an address (10.0.0.1 for ::ffff:10.0.0.1). Other text is returned unchanged.
std::string canonical_ip(std::string_view ip);

// Accepts only an address in the form that canonical_ip() returns.
NameErrors check_canonical_ip(std::string_view text);

// Accepts an IP address or a DNS name (any case, underscores allowed), and so no URL delimiters.
NameErrors check_host(std::string_view text);
// Whether resolvers parse this name as an IPv4 address, such as 127.1, 2130706433 or 0x7f.1.
bool looks_like_number(std::string_view host);

// Accepts up to `max_bytes` without control characters other than tabs. A line break would end a header, and
// a NUL would end a file name.
NameErrors check_one_line(std::string_view text, std::size_t max_bytes);

}  // namespace coxswain::api
