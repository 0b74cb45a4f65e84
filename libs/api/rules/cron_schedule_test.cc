#include "libs/api/rules/cron_schedule.h"

#include <catch2/catch.hpp>

#include <string>

#include "libs/api/rules/time_zones.h"

using namespace coxswain;  // NOLINT: a test

TEST_CASE("schedules are parsed into the times that they match") {
  struct Case {
    const char* text;
    std::uint64_t minutes, hours, days, months, weekdays;
  };
  constexpr std::uint64_t kHours = (1u << 24) - 1, kDays = 0xfffffffe, kMonths = 0x1ffe, kWeek = 0x7f;
  const Case cases[] = {
      {"0 0 * * *", 1, 1, kDays, kMonths, kWeek},
      {"*/15 9-17 * * mon-FRI", 0x200040008001, 0x3fe00, kDays, kMonths, 0x3e},
      {"5/30 0 1,15 jan ?", (1ull << 5) | (1ull << 35), 1, 0x8002, 2, kWeek},
      {"@hourly", 1, kHours, kDays, kMonths, kWeek},
      {"@yearly", 1, 1, 2, 2, kWeek},
      {"@weekly", 1, 1, kDays, kMonths, 1},
      {"TZ=UTC 0 0 * * *", 1, 1, kDays, kMonths, kWeek},
  };
  for (const Case& c : cases) {
    INFO(c.text);
    const auto schedule = api::parse_cron_schedule(c.text);
    REQUIRE(schedule.ok());
    CHECK(schedule->minutes == c.minutes);
    CHECK(schedule->hours == c.hours);
    CHECK(schedule->days == c.days);
    CHECK(schedule->months == c.months);
    CHECK(schedule->weekdays == c.weekdays);
  }
  CHECK(api::parse_cron_schedule("* * * * 1")->any_day);
  CHECK_FALSE(api::parse_cron_schedule("* * * * 1")->any_weekday);
  CHECK_FALSE(api::parse_cron_schedule("* * */2 * *")->any_day);
  CHECK(api::parse_cron_schedule("@every 1h30m")->every_seconds == 5400);
}

TEST_CASE("bad schedules are explained in the words of Kubernetes") {
  const std::pair<const char*, const char*> cases[] = {
      {"", "empty spec string"},
      {"* * * *", "expected exactly 5 fields, found 4: [* * * *]"},
      {"60 * * * *", "end of range (60) above maximum (59): 60"},
      {"* * 0 * *", "beginning of range (0) below minimum (1): 0"},
      {"5-1 * * * *", "beginning of range (5) beyond end of range (1): 5-1"},
      {"*/0 * * * *", "step of range should be a positive number: */0"},
      {"1-2-3 * * * *", "too many hyphens: 1-2-3"},
      {"1/2/3 * * * *", "too many slashes: 1/2/3"},
      {"x * * * *", R"(failed to parse int from x: strconv.Atoi: parsing "x": invalid syntax)"},
      {"99999999999999999999 * * * *",
       R"(failed to parse int from 99999999999999999999: strconv.Atoi: parsing "99999999999999999999": value out of range)"},
      {"@often", "unrecognized descriptor: @often"},
      {"@every x", R"(failed to parse duration x: time: invalid duration "x")"},
      {"@every 5", R"(failed to parse duration 5: time: missing unit in duration "5")"},
      {"@every 5x", R"(failed to parse duration 5x: time: unknown unit "x" in duration "5x")"},
      {"TZ=0", "invalid schedule format: there is nothing after the time zone"},
  };
  for (const auto& [text, message] : cases) {
    INFO(text);
    const auto schedule = api::parse_cron_schedule(text);
    REQUIRE_FALSE(schedule.ok());
    CHECK(schedule.error().message == message);
  }
  CHECK_FALSE(api::parse_cron_schedule("@every " + std::string(100'000, '9') + "h").ok());
}

TEST_CASE("time zones are found by their exact names") {
  for (const char* name : {"UTC", "Europe/Berlin", "America/Argentina/Buenos_Aires", "Etc/GMT+5", "Zulu"})
    CHECK(api::is_time_zone(name));
  for (const char* name : {"", "europe/berlin", "Europe", "Europe/Atlantis", "Local"})
    CHECK_FALSE(api::is_time_zone(name));
}
