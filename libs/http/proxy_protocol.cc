#include "libs/http/proxy_protocol.h"

#include <arpa/inet.h>

#include <algorithm>
#include <optional>

#include "libs/common/base/strings.h"

namespace coxswain::http {
namespace {

constexpr std::string_view kProxySignature("\r\n\r\n\0\r\nQUIT\n", 12);
constexpr std::string_view kMappedIpv4("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);
constexpr std::size_t kFixedProxyBytes = 16;  // the signature, the command, the protocol and the length
constexpr char kLocalCommand = 0x20, kProxyCommand = 0x21;
constexpr char kUnknownProtocol = 0x00, kTcpOverIpv4 = 0x11, kTcpOverIpv6 = 0x21;

using IpBytes = std::array<std::uint8_t, 16>;

Error bad_proxy_input(const std::string& why) { return make_error(ErrorCode::kInvalidArgument, why); }

std::uint16_t big_endian_at(std::string_view bytes, std::size_t at) {
  return static_cast<std::uint16_t>(static_cast<std::uint8_t>(bytes[at]) << 8 |
                                    static_cast<std::uint8_t>(bytes[at + 1]));
}

// An IPv4 client gets one name, even if it reached the load balancer through an IPv6 socket.
std::string text_of_ip(std::string_view bytes) {
  if (bytes.starts_with(kMappedIpv4)) bytes.remove_prefix(kMappedIpv4.size());
  char text[INET6_ADDRSTRLEN] = {};
  inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text, sizeof(text));
  return text;
}

std::optional<IpBytes> bytes_of_ip(const std::string& text) {
  const std::string ipv6 = !text.contains(':') ? "::ffff:" + text : text;
  IpBytes bytes{};
  if (inet_pton(AF_INET6, ipv6.c_str(), bytes.data()) != 1) return std::nullopt;
  return bytes;
}

IpBytes network_of(IpBytes ip, std::size_t bits) {
  for (std::size_t bit = bits; bit < 128; ++bit)
    ip[bit / 8] &= static_cast<std::uint8_t>(~(0x80U >> bit % 8));
  return ip;
}

}  // namespace

Result<ProxyHeader> parse_proxy_header(std::string_view bytes) {
  if (!kProxySignature.starts_with(bytes.substr(0, kProxySignature.size())))
    return bad_proxy_input("the connection does not begin with version 2 of the PROXY protocol");
  if (bytes.size() < kFixedProxyBytes) return ProxyHeader{kFixedProxyBytes - bytes.size()};
  const char command = bytes[12], protocol = bytes[13];
  if (command != kLocalCommand && command != kProxyCommand)
    return bad_proxy_input("the PROXY header has an unknown version or command");
  const std::size_t size = kFixedProxyBytes + big_endian_at(bytes, 14);
  if (size > kMostProxyHeaderBytes)
    return bad_proxy_input("the PROXY header has more than " + std::to_string(kMostProxyHeaderBytes) +
                           " bytes");
  if (bytes.size() < size) return ProxyHeader{size - bytes.size()};
  if (command == kLocalCommand || protocol == kUnknownProtocol) return ProxyHeader{};
  if (protocol != kTcpOverIpv4 && protocol != kTcpOverIpv6)
    return bad_proxy_input("the PROXY header is not about a TCP connection");
  // The source address, the destination address, and their ports in the same order.
  const std::string_view ends = bytes.substr(kFixedProxyBytes, size - kFixedProxyBytes);
  const std::size_t ip_bytes = protocol == kTcpOverIpv4 ? 4 : 16;
  if (ends.size() < 2 * ip_bytes + 4)
    return bad_proxy_input("the PROXY header is too short for its addresses");
  return ProxyHeader{0, text_of_ip(ends.substr(0, ip_bytes)), big_endian_at(ends, 2 * ip_bytes)};
}

Result<ProxySources> ProxySources::parse(const std::vector<std::string>& texts) {
  ProxySources sources;
  for (const std::string& text : texts) {
    const std::size_t slash = text.find('/');
    const std::optional<IpBytes> ip = bytes_of_ip(text.substr(0, slash));
    const std::uint64_t all = !text.contains(':') ? 32 : 128;
    const std::uint64_t length =
        slash == std::string::npos ? all : parse_uint64(text.substr(slash + 1)).value_or(0);
    // A length of 0 would let every client choose its address.
    if (!ip || length == 0 || length > all)
      return bad_proxy_input("\"" + text + "\" must be an IP address, or a range such as 10.0.0.0/28");
    const std::size_t bits = 128 - all + length;
    sources.ranges_.push_back({network_of(*ip, bits), bits});
  }
  return sources;
}

bool ProxySources::contains(const std::string& ip) const {
  const std::optional<IpBytes> bytes = empty() ? std::nullopt : bytes_of_ip(ip);
  return bytes && std::ranges::any_of(ranges_, [&](const Range& range) {
           return network_of(*bytes, range.bits) == range.network;
         });
}

}  // namespace coxswain::http
