// The address of a server as text.
#pragma once

#include <cstdint>
#include <string>

namespace coxswain {

// "HOST:PORT". An IPv6 address gets brackets, as in Go's net.JoinHostPort: "[::1]:6443".
inline std::string join_host_port(const std::string& host, std::int64_t port) {
  const bool is_ipv6 = host.contains(':');
  return (is_ipv6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

}  // namespace coxswain
