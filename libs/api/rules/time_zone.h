// When the clocks of a time zone differ from UTC, and by how much. Pure.
// Source: RFC 9636, "The Time Zone Information Format (TZif)", and the POSIX rules for the variable TZ.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::api {

// The day and the time at which clocks change every year.
struct ClockChange {
  enum class Kind { kWeekday, kDayWithoutLeap, kDay };
  Kind kind = Kind::kWeekday;
  int month = 0;                 // 1 to 12; used only by kWeekday
  int week = 0;                  // 1 to 5; 5 is the last one
  int day = 0;                   // the day of the week (Sunday is 0) or of the year
  std::int64_t seconds = 7'200;  // the local time of day before the change
};

class TimeZone {
 public:
  TimeZone() = default;  // UTC
  // The content of a file such as /usr/share/zoneinfo/Europe/Berlin.
  static Result<TimeZone> from_file(std::string_view bytes);
  // For example "CET-1CEST,M3.5.0,M10.5.0/3".
  static Result<TimeZone> from_rule(std::string_view rule);

  // How many seconds local clocks are ahead of UTC.
  std::int64_t offset_at(std::int64_t unix_seconds) const;

 private:
  struct Change {
    std::int64_t unix_seconds;
    std::int64_t offset;  // the UTC offset after the change
  };
  std::int64_t offset_by_rule(std::int64_t unix_seconds) const;

  std::vector<Change> changes_;    // sorted by time
  std::int64_t first_offset_ = 0;  // the UTC offset before the first change
  // The rule that applies after the last entry of changes_.
  std::int64_t standard_offset_ = 0;
  bool has_summer_ = false;
  std::int64_t summer_offset_ = 0;
  ClockChange to_summer_;
  ClockChange to_standard_;
};

}  // namespace coxswain::api
