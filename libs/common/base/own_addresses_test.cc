#include "libs/common/base/own_addresses.h"

#include <algorithm>
#include <catch2/catch.hpp>

TEST_CASE("the addresses of this machine include the loopback address") {
  const auto all = coxswain::own_addresses();
  REQUIRE(all.ok());
  const auto found = std::ranges::find(*all, "127.0.0.1", &coxswain::InterfaceAddress::text);
  REQUIRE(found != all->end());
  CHECK(found->interface == "lo");
  CHECK(found->ipv4 == 0x7f000001);
  CHECK(found->ipv4_mask == 0xff000000);
  CHECK(found->ipv6.empty());
}
