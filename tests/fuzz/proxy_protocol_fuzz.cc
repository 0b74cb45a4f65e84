// Input: the first bytes of a load balancer's connection.
#include "libs/http/proxy_protocol.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace coxswain::http;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto whole = parse_proxy_header(bytes);
  // Reads as the server does. The result must not depend on the bytes after the header.
  std::size_t taken = 0;
  auto header = parse_proxy_header({});
  while (header.ok() && header->missing > 0 && taken < size) {
    taken += header->missing;
    COX_CHECK(taken <= kMostProxyHeaderBytes);
    header = parse_proxy_header(bytes.substr(0, taken));
  }
  COX_CHECK(header.ok() == whole.ok());
  if (!header.ok()) return 0;
  COX_CHECK(header->missing == whole->missing && header->ip == whole->ip && header->port == whole->port);
  COX_CHECK(header->ip.empty() || ProxySources::parse({header->ip}).value().contains(header->ip));
  return 0;
}
