#include "libs/api/rules/time_zone.h"

#include <catch2/catch.hpp>

#include <string>

#include "libs/common/base/clock.h"

using namespace coxswain;  // NOLINT: a test

namespace {

std::string number(std::int64_t value, int bytes) {
  std::string out;
  for (int i = bytes - 1; i >= 0; --i) out += static_cast<char>((value >> (8 * i)) & 0xff);
  return out;
}

// Builds one of the two data blocks of a TZif file. Its transitions alternate between the time types 1 and 0.
std::string block(const std::vector<std::int64_t>& changes, const std::vector<std::int64_t>& offsets) {
  const auto count = static_cast<std::int64_t>(changes.size());
  std::string out = "TZif2" + std::string(15, '\0') + number(0, 4) + number(0, 4) + number(0, 4) +
                    number(count, 4) + number(static_cast<std::int64_t>(offsets.size()), 4) + number(4, 4);
  for (const std::int64_t change : changes) out += number(change, 8);
  for (std::int64_t i = 0; i < count; ++i) out += static_cast<char>((i + 1) % 2);
  for (const std::int64_t offset : offsets) out += number(offset, 4) + std::string(2, '\0');
  return out + std::string("LMT\0", 4);
}

}  // namespace

TEST_CASE("a time zone file gives the UTC offsets, and its rule applies after the last transition") {
  const std::string file =
      block({}, {0}) + block({1'000, 2'000'000'000}, {-100, 3'600}) + "\nCET-1CEST,M3.5.0,M10.5.0/3\n";
  const auto zone = api::TimeZone::from_file(file);
  REQUIRE(zone.ok());
  CHECK(zone->offset_at(999) == -100);
  CHECK(zone->offset_at(1'000) == 3'600);
  CHECK(zone->offset_at(1'999'999'999) == 3'600);
  CHECK(zone->offset_at(2'000'000'000) == 7'200);  // in May 2033
  CHECK(zone->offset_at(2'020'000'000) == 3'600);
  const std::string no_rule = block({}, {0}) + block({1'000}, {-100, 3'600}) + "\n\n";
  CHECK(api::TimeZone::from_file(no_rule)->offset_at(5'000'000'000) == 3'600);
  for (std::size_t size = 0; size < file.size(); ++size) {
    INFO(size);
    CHECK_FALSE(api::TimeZone::from_file(file.substr(0, size)).ok());
  }
}

TEST_CASE("rules of time zones") {
  struct Case {
    const char* rule;
    const char* time;
    int minutes;
  };
  const Case cases[] = {
      {"UTC0", "2026-07-01T00:00:00Z", 0},
      {"<-03>3", "2026-07-01T00:00:00Z", -180},
      {"<+0545>-5:45", "2026-07-01T00:00:00Z", 345},
      {"CET-1CEST,M3.5.0,M10.5.0/3", "2026-03-29T00:59:59Z", 60},
      {"CET-1CEST,M3.5.0,M10.5.0/3", "2026-03-29T01:00:00Z", 120},
      {"CET-1CEST,M3.5.0,M10.5.0/3", "2026-10-25T00:59:59Z", 120},
      {"CET-1CEST,M3.5.0,M10.5.0/3", "2026-10-25T01:00:00Z", 60},
      {"AEST-10AEDT,M10.1.0,M4.1.0/3", "2026-01-01T00:00:00Z", 660},
      {"AEST-10AEDT,M10.1.0,M4.1.0/3", "2026-07-01T00:00:00Z", 600},
      {"IST-1GMT0,M10.5.0,M3.5.0/1", "2026-07-01T00:00:00Z", 60},
      {"XXX0YYY,J60/0,J61/0", "2028-03-01T12:00:00Z", 60},
      {"XXX0YYY,59/0,60/0", "2028-02-29T12:00:00Z", 60},
  };
  for (const Case& c : cases) {
    INFO(c.rule << " at " << c.time);
    std::int64_t ms = 0;
    REQUIRE(parse_rfc3339(c.time, &ms));
    const auto zone = api::TimeZone::from_rule(c.rule);
    REQUIRE(zone.ok());
    CHECK(zone->offset_at(ms / 1000) == c.minutes * 60);
  }
  for (const char* bad : {"", "UTC", "1", "CET-1CEST", "CET-1CEST,M3.5.0", "CET-1CEST,M13.5.0,M10.5.0",
                          "CET-1CEST,M3.0.0,M10.5.0", "<CET-1", "CET-1CEST,M3.5.0,M10.5.0/3x", "CET-200"}) {
    INFO(bad);
    CHECK_FALSE(api::TimeZone::from_rule(bad).ok());
  }
}
