#include "libs/api/rules/cron_times.h"

#include <catch2/catch.hpp>

#include <ctime>
#include <string>

#include "libs/common/base/clock.h"
#include "libs/common/base/test_time_limit.h"

using namespace coxswain;  // NOLINT: a test

namespace {

std::int64_t seconds(const std::string& text) {
  std::int64_t ms = 0;
  REQUIRE(parse_rfc3339(text, &ms));
  return ms / 1000;
}
std::string text(std::optional<std::int64_t> time) { return time ? format_rfc3339(*time * 1000) : "never"; }

const char* const kBerlin = "CET-1CEST,M3.5.0,M10.5.0/3";
const char* const kNewYork = "EST5EDT,M3.2.0,M11.1.0";
const char* const kCairo = "EET-2EEST,M4.5.5/0,M10.5.4/24";  // Cairo's clocks change at midnight
const char* const kLordHowe = "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0";

}  // namespace

TEST_CASE("the next time of a schedule") {
  struct Case {
    const char *schedule, *zone, *after, *next;
  };
  const Case cases[] = {
      {"* * * * *", "UTC0", "2026-05-05T10:00:00Z", "2026-05-05T10:01:00Z"},
      {"*/15 * * * *", "UTC0", "2026-05-05T10:46:03Z", "2026-05-05T11:00:00Z"},
      {"0 0 1 * *", "UTC0", "2026-12-01T00:00:00Z", "2027-01-01T00:00:00Z"},
      {"0 0 29 2 *", "UTC0", "2026-01-01T00:00:00Z", "2028-02-29T00:00:00Z"},
      {"0 0 31 2 *", "UTC0", "2026-01-01T00:00:00Z", "never"},
      {"0 12 13 * fri", "UTC0", "2026-02-01T00:00:00Z", "2026-02-06T12:00:00Z"},
      {"0 12 */1 * fri", "UTC0", "2026-02-01T00:00:00Z", "2026-02-06T12:00:00Z"},
      {"@every 90s", "UTC0", "2026-05-05T10:00:07Z", "2026-05-05T10:01:37Z"},
      {"0 6 * * *", kBerlin, "2026-01-01T12:00:00Z", "2026-01-02T05:00:00Z"},
      {"0 6 * * *", kBerlin, "2026-07-01T12:00:00Z", "2026-07-02T04:00:00Z"},
      {"0 6 * * *", kNewYork, "2026-07-01T12:00:00Z", "2026-07-02T10:00:00Z"},
      // Clocks skip 02:30 on 29 March, and show it twice on 25 October.
      {"30 2 * * *", kBerlin, "2026-03-28T12:00:00Z", "2026-03-30T00:30:00Z"},
      {"30 2 * * *", kBerlin, "2026-10-24T12:00:00Z", "2026-10-25T00:30:00Z"},
      {"30 2 * * *", kBerlin, "2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"},
      // Clocks skip midnight on 24 April, and go back an hour at the end of 29 October.
      {"30 0 25 * *", kCairo, "2026-04-24T12:00:00Z", "2026-04-24T21:30:00Z"},
      {"0 1 24 * *", kCairo, "2026-04-20T12:00:00Z", "2026-04-23T22:00:00Z"},
      {"15 0 30 * *", kCairo, "2026-10-28T12:00:00Z", "2026-10-29T22:15:00Z"},
      {"0 2 * * *", kLordHowe, "2026-04-04T12:00:00Z", "2026-04-04T15:30:00Z"},
  };
  for (const Case& c : cases) {
    INFO(c.schedule << " in " << c.zone << " after " << c.after);
    const auto zone = api::TimeZone::from_rule(c.zone);
    REQUIRE(zone.ok());
    CHECK(text(api::next_cron_time(*api::parse_cron_schedule(c.schedule), *zone, seconds(c.after))) ==
          c.next);
  }
}

TEST_CASE("a schedule without minutes or hours is not searched for years") {
  const std::clock_t began = std::clock();
  for (const char* text : {", * * * *", "* , * * *"}) {
    const api::CronSchedule schedule = *api::parse_cron_schedule(text);
    for (int i = 0; i < 50; ++i)
      REQUIRE(!api::next_cron_time(schedule, *api::TimeZone::from_rule(kBerlin), 0));
  }
  CHECK(std::clock() - began < processor_time_limit(1));  // each search took a tenth of a second
}

TEST_CASE("the last time of a schedule, also after a long pause") {
  struct Case {
    const char *schedule, *after, *now, *last;
  };
  const Case cases[] = {
      {"* * * * *", "2026-05-05T10:00:00Z", "2026-05-05T10:00:59Z", "never"},
      {"* * * * *", "2026-05-05T10:00:00Z", "2026-05-05T10:01:00Z", "2026-05-05T10:01:00Z"},
      {"* * * * *", "1990-05-05T10:00:00Z", "2026-05-05T10:07:30Z", "2026-05-05T10:07:00Z"},
      {"0 0 1 1 *", "2020-05-05T10:00:00Z", "2026-05-05T10:07:30Z", "2026-01-01T00:00:00Z"},
      {"30 6-16/4 * * 1-5", "2026-05-01T00:00:00Z", "2026-05-10T23:00:00Z", "2026-05-08T14:30:00Z"},
      {"@every 7m", "2026-05-05T10:00:00Z", "2026-05-05T10:30:00Z", "2026-05-05T10:28:00Z"},
      {"* * * * *", "2026-05-05T10:00:00Z", "2026-05-05T09:00:00Z", "never"},
  };
  for (const Case& c : cases) {
    INFO(c.schedule << " until " << c.now);
    CHECK(text(api::last_cron_time(*api::parse_cron_schedule(c.schedule), {}, seconds(c.after),
                                   seconds(c.now))) == c.last);
  }
}
