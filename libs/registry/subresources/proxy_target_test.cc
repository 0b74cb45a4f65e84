// tests/integration/test_proxy.py tests the forwarding of requests.
#include "libs/registry/subresources/proxy_target.h"

#include <optional>
#include <string>
#include <utility>
#include <catch2/catch.hpp>

using namespace coxswain;            // NOLINT: a test
using namespace coxswain::registry;  // NOLINT

TEST_CASE("the name of a proxy may have a scheme and a port") {
  const std::pair<const char*, const char*> rows[] = {
      {"a", "http a "}, {"a:80", "http a 80"}, {"https:a:", "https a "}, {":a:web", "http a web"},
      {":80", ""},      {"ftp:a:21", ""},      {"http:a:80:1", ""},
  };
  for (const auto& [text, wanted] : rows) {
    const std::optional<ProxyName> named = split_proxy_name(text);
    CHECK((named ? named->scheme + " " + named->name + " " + named->port : "") == wanted);
  }
  CHECK_FALSE(split_proxy_name("a:" + std::string(100, '0') + "80"));
}

TEST_CASE("a proxy refuses addresses that only the api-server can reach") {
  const OwnAddresses own{{"192.168.1.2", "fd00::2"}, {"10.96.0.0/16"}};
  for (const char* ip : {"", "localhost", "example.com", "127.1", "127.0.0.2", "::1", "::ffff:127.0.0.1",
                         "0.0.0.0", "::", "169.254.169.254", "fe80::1", "224.0.0.1", "255.255.255.255",
                         "192.168.1.2", "::ffff:192.168.1.2", "fd00:0::2", "10.96.0.1", "10.0.0.1/x"}) {
    INFO(ip);
    CHECK_FALSE(client_of_address("http", ip, "80", own).ok());
  }
  for (const char* port : {"0", "65536", "-1", "web", "80@127.0.0.1", "80/x"}) {
    INFO(port);
    CHECK_FALSE(client_of_address("http", "10.244.0.5", port, own).ok());
  }
  CHECK(client_of_address("http", "10.244.0.5", "", own).value().base_url == "http://10.244.0.5");
  CHECK(client_of_address("https", "fd00::5", "", own).value().base_url == "https://[fd00::5]");
  CHECK(client_of_address("https", "fd00::5", "8443", own).value().base_url == "https://[fd00::5]:8443");
}
