#include <catch2/catch.hpp>

#include "libs/http/proxy_protocol.h"

namespace coxswain::http {
namespace {

using std::string_literals::operator""s;

std::string proxy_header_of(const std::string& kind, const std::string& rest) {
  return "\r\n\r\n\0\r\nQUIT\n"s + kind + static_cast<char>(rest.size() >> 8) +
         static_cast<char>(rest.size()) + rest;
}

TEST_CASE("a PROXY header names the client, and is read exactly to its end") {
  const std::string ports = "\xff\x01\x19\x2b", ipv4 = "\xc0\x00\x02\x07\x0a\x00\x00\x01"s + ports;
  const std::string other(16, '\1'), zeros(10, '\0');
  const std::pair<std::string, std::string> rows[] = {
      {proxy_header_of("\x21\x11", ipv4), "192.0.2.7"},
      {proxy_header_of("\x21\x11", ipv4 + std::string(2020, 'x')), "192.0.2.7"},
      {proxy_header_of("\x21\x21", "\x20\x01\x0d\xb8" + zeros + "\0\1"s + other + ports), "2001:db8::1"},
      {proxy_header_of("\x21\x21", zeros + "\xff\xff\xc0\x00\x02\x07"s + other + ports), "192.0.2.7"},
      {proxy_header_of("\x20\x11", ipv4), ""},
      {proxy_header_of("\x20\x00"s, ""), ""},
      {proxy_header_of("\x21\x00"s, "x"), ""}};
  for (const auto& [bytes, ip] : rows) {
    CAPTURE(ip, bytes.size());
    for (std::size_t size = 0; size < bytes.size(); ++size)
      REQUIRE(size + parse_proxy_header(bytes.substr(0, size)).value().missing ==
              (size < 16 ? 16 : bytes.size()));
    const ProxyHeader header = parse_proxy_header(bytes + "more").value();
    CHECK(header.missing == 0);
    CHECK(header.ip == ip);
    CHECK(header.port == (ip.empty() ? 0 : 0xff01));
  }
}

TEST_CASE("a wrong PROXY header is refused as early as possible") {
  const std::string rest(12, 'x');
  for (const std::string& bytes :
       {"\x16"s, "PROXY TCP4"s, proxy_header_of("\x11\x11", rest), proxy_header_of("\x22\x11", rest),
        proxy_header_of("\x21\x12", rest), proxy_header_of("\x21\x21", rest),
        proxy_header_of("\x21\x11", rest.substr(1)) + "more",
        proxy_header_of("\x21\x11", std::string(2033, 'x')).substr(0, 16)})
    CHECK_FALSE(parse_proxy_header(bytes).ok());
}

TEST_CASE("only listed addresses are sources of PROXY headers") {
  const ProxySources sources = ProxySources::parse({"10.0.0.2", "192.0.2.17/28", "2001:db8::/33"}).value();
  for (const char* ip : {"10.0.0.2", "::ffff:10.0.0.2", "192.0.2.16", "192.0.2.31", "2001:db8:7fff::1"})
    CHECK(sources.contains(ip));
  for (const char* ip : {"10.0.0.3", "::10.0.0.2", "192.0.2.15", "192.0.2.32", "2001:db8:8000::", ""})
    CHECK_FALSE(sources.contains(ip));
  for (const char* text : {"", "balancer", "10.0.0", "10.0.0.0/", "0.0.0.0/0", "10.0.0.0/33", "::/129"})
    CHECK_FALSE(ProxySources::parse({text}).ok());
}

}  // namespace
}  // namespace coxswain::http
