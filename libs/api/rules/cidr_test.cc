#include "libs/api/rules/cidr.h"

#include <catch2/catch.hpp>

using namespace coxswain;  // NOLINT: a test

TEST_CASE("CIDRs are parsed and formatted") {
  const std::pair<const char*, const char*> good[] = {
      {"10.1.2.3/8", "10.0.0.0/8"},   {"10.1.2.3/32", "10.1.2.3/32"},      {"0.0.0.0/0", "0.0.0.0/0"},
      {"10.1.2.3/21", "10.1.0.0/21"}, {"2001:db8::1/33", "2001:db8::/33"}, {"::1/128", "::1/128"}};
  for (const auto& [text, written] : good) {
    INFO(text);
    const auto cidr = api::parse_cidr(text);
    REQUIRE(cidr.has_value());
    CHECK(cidr->to_string() == written);
  }
  for (const char* text : {"", "10.0.0.0", "10.0.0.0/", "10.0.0.0/33", "10.0.0/8", "10.0.0.0/08", "::/129",
                           "x/8", "10.0.0.0/-1", "10.0.0.0/8/8"}) {
    INFO(text);
    CHECK_FALSE(api::parse_cidr(text).has_value());
  }
}

TEST_CASE("a CIDR contains its subnets") {
  const auto contains = [](const char* a, const char* b) {
    return api::parse_cidr(a)->contains(*api::parse_cidr(b));
  };
  CHECK(contains("10.0.0.0/8", "10.1.0.0/16"));
  CHECK(contains("10.0.0.0/8", "10.0.0.0/8"));
  CHECK_FALSE(contains("10.1.0.0/16", "10.0.0.0/8"));
  CHECK_FALSE(contains("10.0.0.0/8", "11.0.0.0/16"));
  CHECK_FALSE(contains("10.128.0.0/9", "10.0.0.0/16"));
  CHECK_FALSE(contains("0.0.0.0/0", "::1/128"));
  CHECK(contains("2001:db8::/32", "2001:db8:1::/48"));
}
