// Version 2 of the PROXY protocol, with which a load balancer names its client before it forwards the first
// byte: https://www.haproxy.org/download/2.8/doc/proxy-protocol.txt. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::http {

inline constexpr std::size_t kMostProxyHeaderBytes = 2048;

struct ProxyHeader {
  // How many bytes must be added to the input; 0 if the header is complete. They never reach beyond the
  // header, so a reader takes nothing of the client's own bytes.
  std::size_t missing = 0;
  std::string ip{};  // empty if the connection is the load balancer's own, such as a health check
  std::uint16_t port = 0;
};

// Reads the header at the beginning of `bytes`. Its extensions (TLVs) are skipped.
Result<ProxyHeader> parse_proxy_header(std::string_view bytes);

// The addresses of the load balancers that are trusted to name their clients.
class ProxySources {
 public:
  // Each text is an IPv4 or IPv6 address, or a range such as 10.0.0.0/28.
  static Result<ProxySources> parse(const std::vector<std::string>& texts);
  bool empty() const { return ranges_.empty(); }
  bool contains(const std::string& ip) const;

 private:
  struct Range {
    std::array<std::uint8_t, 16> network;  // IPv4 is mapped to IPv6
    std::size_t bits;
  };
  std::vector<Range> ranges_;
};

}  // namespace coxswain::http
