#include "libs/api/rules/addresses.h"

#include <arpa/inet.h>

#include <algorithm>

namespace coxswain::api {
namespace {

struct Parsed {
  bool v4 = false;
  std::uint32_t v4_value = 0;  // host order
  in6_addr v6{};
};

std::optional<Parsed> parse(std::string_view ip) {
  if (ip.size() > INET6_ADDRSTRLEN || ip.contains('\0')) return std::nullopt;
  const std::string text(ip);
  Parsed out;
  in_addr v4{};
  if (inet_pton(AF_INET, text.c_str(), &v4) == 1) {
    out.v4 = true;
    out.v4_value = ntohl(v4.s_addr);
    return out;
  }
  if (inet_pton(AF_INET6, text.c_str(), &out.v6) != 1) return std::nullopt;
  if (IN6_IS_ADDR_V4MAPPED(&out.v6)) {
    const unsigned char* bytes = out.v6.s6_addr + 12;
    out.v4 = true;
    out.v4_value = static_cast<std::uint32_t>(bytes[0]) << 24 | static_cast<std::uint32_t>(bytes[1]) << 16 |
                   static_cast<std::uint32_t>(bytes[2]) << 8 | static_cast<std::uint32_t>(bytes[3]);
  }
  return out;
}

bool host_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ||
         c == '.';
}

}  // namespace

std::optional<AddressTraits> address_traits(std::string_view ip) {
  const std::optional<Parsed> parsed = parse(ip);
  if (!parsed) return std::nullopt;
  AddressTraits out;
  if (parsed->v4) {
    const std::uint32_t value = parsed->v4_value;
    out.unspecified = value == 0;
    out.loopback = value >> 24 == 127;
    out.link_local = value >> 16 == 0xA9FE;
    out.link_local_multicast = value >> 8 == 0xE00000;
    out.multicast = value >> 28 == 0xE;
    out.reserved = value >> 24 == 0 || value >> 28 == 0xF;
    return out;
  }
  out.unspecified = IN6_IS_ADDR_UNSPECIFIED(&parsed->v6);
  out.loopback = IN6_IS_ADDR_LOOPBACK(&parsed->v6);
  out.link_local = IN6_IS_ADDR_LINKLOCAL(&parsed->v6);
  out.link_local_multicast = IN6_IS_ADDR_MC_LINKLOCAL(&parsed->v6);
  out.multicast = IN6_IS_ADDR_MULTICAST(&parsed->v6);
  return out;
}

std::string canonical_ip(std::string_view ip) {
  const std::optional<Parsed> parsed = parse(ip);
  if (!parsed) return std::string(ip);
  char text[INET6_ADDRSTRLEN] = {};
  if (parsed->v4) {
    const in_addr v4{htonl(parsed->v4_value)};
    inet_ntop(AF_INET, &v4, text, sizeof text);
  } else {
    inet_ntop(AF_INET6, &parsed->v6, text, sizeof text);
  }
  return text;
}

NameErrors check_canonical_ip(std::string_view text) {
  NameErrors errors = check_ip(text);
  if (!errors.empty()) return errors;
  const std::string canonical = canonical_ip(text);
  if (text.contains(':') && !canonical.contains(':'))
    errors.push_back("must not be an IPv4-mapped IPv6 address");
  else if (canonical != text)
    errors.push_back("must be in canonical form (\"" + canonical + "\")");
  return errors;
}

NameErrors check_host(std::string_view text) {
  if (check_ip(text).empty()) return {};
  std::string_view name = text;
  if (!name.empty() && name.back() == '.') name.remove_suffix(1);  // the final dot of an FQDN
  const bool good = !name.empty() && name.size() <= 253 &&
                    std::all_of(name.begin(), name.end(), host_character) && name.front() != '.' &&
                    name.front() != '-' && name.back() != '.' && name.back() != '-' && !name.contains("..");
  if (good) return {};
  return {"must be an IP address or a DNS name"};
}

bool looks_like_number(std::string_view host) {
  if (!host.empty() && host.back() == '.') host.remove_suffix(1);
  std::string_view last = host.substr(host.rfind('.') + 1);  // npos + 1 is 0: the whole name
  if (last.empty()) return false;
  const auto digit = [](char c) { return c >= '0' && c <= '9'; };
  if (std::all_of(last.begin(), last.end(), digit)) return true;
  if (!last.starts_with("0x") && !last.starts_with("0X")) return false;
  return std::all_of(last.begin() + 2, last.end(),
                     [&](char c) { return digit(c) || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); });
}

NameErrors check_one_line(std::string_view text, std::size_t max_bytes) {
  NameErrors errors;
  if (text.size() > max_bytes)
    errors.push_back("must be no more than " + std::to_string(max_bytes) + " bytes");
  const auto control = [](char c) { return (c >= 0 && c < ' ' && c != '\t') || c == 0x7f; };
  if (std::any_of(text.begin(), text.end(), control))
    errors.emplace_back("must not contain control characters, such as line breaks");
  return errors;
}

}  // namespace coxswain::api
