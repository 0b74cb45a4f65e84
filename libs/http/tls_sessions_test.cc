// The limits of the table. tests/integration/test_tls_sessions.py has real handshakes.
#include "libs/http/tls_sessions.h"

#include <catch2/catch.hpp>

using namespace coxswain::http;

TEST_CASE("a TLS session ends after an hour, or with its certificate") {
  TlsSessions sessions;
  sessions.add({"long", "secret", 1, {{"alice", {}}, 1000}});
  sessions.add({"short", "secret", 1, {{"alice", {}}, 1000, 1010}});
  CHECK(sessions.find("long", 4599));
  CHECK_FALSE(sessions.find("long", 4600));
  CHECK_FALSE(sessions.find("long", 999));  // the certificate may not be valid yet
  CHECK(sessions.find("short", 1009));
  CHECK_FALSE(sessions.find("short", 1010));
}

TEST_CASE("TLS sessions take bounded memory, and strangers displace only each other") {
  TlsSessions sessions;
  sessions.add({"known", "secret", 1, {{"alice", {}}}});
  sessions.add({"large", "secret", 1, {{"alice", std::vector<std::string>(100)}}});
  for (std::size_t i = 0; i <= TlsSessions::kMostSessions; ++i)
    sessions.add({std::to_string(i), "secret", 1, {}});
  CHECK(sessions.find("known", 0));
  CHECK_FALSE(sessions.find("large", 0));
  CHECK_FALSE(sessions.find("0", 0));
  CHECK(sessions.find("1", 0));
}
