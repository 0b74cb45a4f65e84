#include <set>
#include <catch2/catch.hpp>

#include "libs/common/base/address_group.h"
#include "libs/common/base/clock.h"
#include "libs/common/base/host_port.h"
#include "libs/common/base/same_name.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/text_map.h"

using namespace coxswain;

TEST_CASE("base64 round-trips and refuses malformed input") {
  const std::pair<const char*, const char*> rows[] = {
      {"", ""}, {"f", "Zg=="}, {"fo", "Zm8="}, {"foo", "Zm9v"}, {"\xff\xfe", "//4="}};
  for (const auto& [plain, encoded] : rows) {
    CHECK(base64_encode(plain) == encoded);
    CHECK(base64_decode(encoded) == std::string(plain));
    CHECK(base64url_decode(base64url_encode(plain)) == std::string(plain));
  }
  for (const char* bad : {"Z", "Zg", "Zg=", "Zh==", "Z===", "Zm9v\n", "!!!!"}) {
    INFO(bad);
    CHECK_FALSE(base64_decode(bad).has_value());
  }
}

TEST_CASE("an IPv6 address is put in brackets before its port") {
  CHECK(join_host_port("192.0.2.1", 80) == "192.0.2.1:80");
  CHECK(join_host_port("node-1.example", 10250) == "node-1.example:10250");
  CHECK(join_host_port("2001:db8::1", 443) == "[2001:db8::1]:443");
}

TEST_CASE("url escapes") {
  CHECK(url_encode("a b/ü") == "a%20b%2F%C3%BC");
  CHECK(url_decode("a%20b%2f") == std::string("a b/"));
  CHECK_FALSE(url_decode("%2").has_value());
  CHECK_FALSE(url_decode("%zz").has_value());
  CHECK(url_decode("a+b", true) == std::string("a b"));
}

TEST_CASE("checksums match published vectors") {
  CHECK(crc32c("123456789") == 0xe3069283U);  // these test vectors are from RFC 3720 B.4
  CHECK(crc32c(std::string(32, '\0')) == 0x8a9136aaU);
  CHECK(crc32c(std::string(32, '\xff')) == 0x62a8ab43U);
  std::string rising;
  for (char c = 0; c < 32; ++c) rising.push_back(c);
  CHECK(crc32c(rising) == 0x46dd794eU);
  CHECK(crc32c(std::string(rising.rbegin(), rising.rend())) == 0x113fdb5cU);
  for (std::size_t cut = 0; cut <= rising.size(); ++cut)  // splits the input at every position
    CHECK(crc32c(std::string_view(rising).substr(cut), crc32c(std::string_view(rising).substr(0, cut))) ==
          0x46dd794eU);
  CHECK(fnv1a_32("a") == 0xe40c292cU);
  CHECK(fnv1a_64("a") == 0xaf63dc4c8601ec8cULL);
}

TEST_CASE("durations") {
  for (const auto& [text, ms] :
       std::vector<std::pair<const char*, std::int64_t>>{{"10s", 10'000},
                                                         {"1500ms", 1'500},
                                                         {"1m30s", 90'000},
                                                         {"2h0m5ms", 7'200'005},
                                                         {"0s", 0},
                                                         {"8760h", 31'536'000'000}}) {
    INFO(text);
    CHECK(parse_duration_ms(text) == ms);
  }
  for (const char* bad : {"", "10", "s", "-1s", "1.5s", "1s1m", "1s1s", "1d", "10 s", "1s ", "8760h1ms",
                          "9223372036854775807h", "99999999999999999999s"}) {
    INFO(bad);
    CHECK_FALSE(parse_duration_ms(bad).has_value());
  }
}

TEST_CASE("rfc 3339 times") {
  std::int64_t ms = 0;
  REQUIRE(parse_rfc3339("2026-11-20T22:33:28Z", &ms));
  CHECK(format_rfc3339(ms) == "2026-11-20T22:33:28Z");
  REQUIRE(parse_rfc3339("2026-11-20T22:33:28.250+02:00", &ms));
  CHECK(format_rfc3339_micro(ms) == "2026-11-20T20:33:28.250000Z");
  for (const char* old : {"0001-01-01T00:00:02Z", "0999-12-31T23:59:59Z", "1000-01-01T00:00:00Z"}) {
    REQUIRE(parse_rfc3339(old, &ms));
    CHECK(format_rfc3339(ms) == old);
  }
  REQUIRE(parse_rfc3339("1969-12-31T23:59:59.750Z", &ms));
  CHECK(format_rfc3339_micro(ms) == "1969-12-31T23:59:59.750000Z");
  for (const char* good : {"2024-02-29T00:00:00Z", "0001-01-01T01:00:00+01:00", "9999-12-31T23:59:59.999999Z",
                           "2026-11-20T22:33:28.1z"}) {
    INFO(good);
    CHECK(parse_rfc3339(good, &ms));
  }
  // These texts are not valid times, or lie outside the years 1 to 9999 in UTC.
  for (const char* bad : {"",
                          "2026-11-20",
                          "2026-13-20T22:33:28Z",
                          "2026-11-20T22:33:28",
                          "2026-11-20T22:33:28+2",
                          "2021-02-29T00:00:00Z",
                          "2021-02-30T00:00:00Z",
                          "2021-00-01T00:00:00Z",
                          "2021-01-00T00:00:00Z",
                          "2020-01-01T23:59:60Z",
                          "2020-01-01T24:00:00Z",
                          "2020- 1- 1T 0: 0: 0Z",
                          "+200-01-01T00:00:00Z",
                          "-001-12-31T23:00:00Z",
                          "10000-01-01T00:00:00Z",
                          "2020-01-01T00:00:00+99:99",
                          "2020-01-01T00:00:00+-1:00",
                          "2020-01-01T00:00:00.Z",
                          "2020-01-01T00:00:00ZZ",
                          "0000-01-01T00:00:00+01:00",
                          "0001-01-01T00:00:00+01:00",
                          "9999-12-31T23:30:00-01:00"}) {
    INFO(bad);
    CHECK_FALSE(parse_rfc3339(bad, &ms));
  }
}

TEST_CASE("no written time is outside of the years that clients can read") {
  CHECK(format_rfc3339(INT64_MAX) == "9999-12-31T23:59:59Z");
  CHECK(format_rfc3339_micro(INT64_MAX) == "9999-12-31T23:59:59.999000Z");
  CHECK(format_rfc3339(INT64_MIN) == "0001-01-01T00:00:00Z");
  CHECK(format_rfc3339_micro(INT64_MIN) == "0001-01-01T00:00:00.000000Z");
}

TEST_CASE("texts that collide in std::hash have hashes of their own here") {
  // These collisions were precomputed, which is possible because libstdc++ has a constant seed.
  const std::string texts[] = {"y-QYnK9tkWc585za", "Yoo541cD5MRzArjC", "FvrHc07EjcXH-3E6"};
  const std::hash<std::decay_t<decltype(texts[0])>> known;
  REQUIRE(known(texts[0]) == known(texts[1]));
  REQUIRE(known(texts[0]) == known(texts[2]));
  CHECK(hash_text(texts[0]) != hash_text(texts[1]));
  CHECK(hash_text(texts[0]) != hash_text(texts[2]));
}

TEST_CASE("each byte of a text and its length change the hash") {
  const std::string text(40, 'x');
  TextMap<std::size_t> seen;
  std::set<std::size_t> hashes;
  for (std::size_t size = 0; size <= text.size(); ++size) {
    CHECK(hashes.insert(hash_text(text.substr(0, size))).second);
    CHECK(hash_text(text.substr(0, size)) == hash_text(std::string_view(text).substr(0, size)));
    for (std::size_t at = 0; at < size; ++at) {
      std::string other = text.substr(0, size);
      other[at] = 'y';
      CHECK(hashes.insert(hash_text(other)).second);
      seen[other] = hashes.size();
    }
  }
  CHECK(seen.size() == 820);
  CHECK(seen.contains(std::string_view("xxy")));
}

TEST_CASE("uuids are version 4 and seeded randomness repeats") {
  auto a = seeded_random(7);
  auto b = seeded_random(7);
  const std::string uuid = make_uuid(*a);
  CHECK(uuid == make_uuid(*b));
  CHECK(uuid == "63cbe1e4-5932-4dd7-844c-3cd7f43c661c");
  CHECK(uuid[14] == '4');
  CHECK(std::string("89ab").contains(uuid[19]));
  CHECK(make_name_suffix(*a).size() == 5);
}

TEST_CASE("IPv6 clients are grouped by their /64 network") {
  CHECK(address_group("10.1.2.3") == "10.1.2.3");
  CHECK(address_group("2001:db8::1") == address_group("2001:db8::ffff:2"));
  CHECK(address_group("2001:db8::1") != address_group("2001:db8:0:1::1"));
  CHECK(address_group("::ffff:10.0.0.1") != address_group("::ffff:10.0.0.2"));
}

TEST_CASE("the address with the most slots is the busiest, however old the others are") {
  BusiestAddress count;
  for (const char* address : {"member", "a", "b", "b", "a"}) count.add(address);
  CHECK(count.get() == "b");
}

TEST_CASE("names differ if their sizes or any of their bytes do") {
  for (std::size_t size = 0; size <= 20; ++size) {
    const std::string name(size, 'a');
    CHECK(same_name(name, std::string(name)));
    CHECK_FALSE(same_name(name, name + "a"));
    for (std::size_t at = 0; at < size; ++at)
      CHECK_FALSE(same_name(name, std::string(name).replace(at, 1, "b")));
  }
}

TEST_CASE("base64 refuses a foreign character at each position") {
  for (std::size_t at = 0; at < 11; ++at)
    CHECK_FALSE(coxswain::base64url_decode(std::string(11, 'A').replace(at, 1, "\xff")).has_value());
}
