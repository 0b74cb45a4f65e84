#include "libs/api/rules/cron_times.h"

#include <algorithm>
#include <chrono>

namespace coxswain::api {
namespace {

namespace chrono = std::chrono;

constexpr std::int64_t kMinute = 60;
constexpr std::int64_t kHour = 3'600;
constexpr std::int64_t kDay = 86'400;
constexpr std::int64_t kLongest = 5 * 366 * kDay;

bool has(std::uint64_t bits, std::int64_t bit) { return ((bits >> bit) & 1) != 0; }

struct Local {
  std::int64_t day;      // days since 1970
  std::int64_t seconds;  // seconds since midnight
};

Local local_time(const TimeZone& zone, std::int64_t unix_seconds) {
  const std::int64_t local = unix_seconds + zone.offset_at(unix_seconds);
  const std::int64_t seconds = ((local % kDay) + kDay) % kDay;
  return {(local - seconds) / kDay, seconds};
}

bool holds_on(const CronSchedule& schedule, std::int64_t day) {
  const chrono::sys_days date{chrono::days(static_cast<int>(day))};
  const chrono::year_month_day parts(date);
  if (!has(schedule.months, static_cast<unsigned>(parts.month()))) return false;
  const bool in_month = has(schedule.days, static_cast<unsigned>(parts.day()));
  const bool in_week = has(schedule.weekdays, chrono::weekday(date).c_encoding());
  return schedule.any_day || schedule.any_weekday ? in_month && in_week : in_month || in_week;
}

// The first moment of the next day. Clocks may change in between, or at midnight.
std::int64_t next_day(const TimeZone& zone, std::int64_t now, const Local& local) {
  const std::int64_t next = now + kDay - local.seconds;
  const Local there = local_time(zone, next);
  if (there.day == local.day) return next;  // a day of over 24 hours; the caller advances again
  const std::int64_t midnight = next - there.seconds;
  return local_time(zone, midnight).day == there.day ? midnight : next;
}

}  // namespace

std::optional<std::int64_t> next_cron_time(const CronSchedule& schedule, const TimeZone& zone,
                                           std::int64_t after) {
  if (schedule.every_seconds > 0) return after + schedule.every_seconds;
  if (schedule.minutes == 0 || schedule.hours == 0) return std::nullopt;  // the field "," is valid and empty
  std::int64_t time = after + 1;
  while (time <= after + kLongest) {
    const Local local = local_time(zone, time);
    if (!holds_on(schedule, local.day))
      time = next_day(zone, time, local);
    else if (!has(schedule.hours, local.seconds / kHour))
      time += kHour - local.seconds % kHour;
    else if (local.seconds % kMinute != 0)
      time += kMinute - local.seconds % kMinute;
    else if (!has(schedule.minutes, local.seconds % kHour / kMinute))
      time += kMinute;
    else
      return time;
  }
  return std::nullopt;
}

std::optional<std::int64_t> last_cron_time(const CronSchedule& schedule, const TimeZone& zone,
                                           std::int64_t after, std::int64_t now) {
  if (schedule.every_seconds > 0) {
    const std::int64_t times = std::max<std::int64_t>(0, now - after) / schedule.every_seconds;
    return times == 0 ? std::nullopt : std::optional(after + times * schedule.every_seconds);
  }
  const auto next_until_now = [&](std::int64_t from) {
    const auto next = next_cron_time(schedule, zone, from);
    return next && *next <= now ? next : std::nullopt;
  };
  auto last = next_until_now(after);
  if (!last) return std::nullopt;
  // Binary search for the latest second whose next scheduled time is not after `now`.
  std::int64_t low = after, high = now;
  while (high - low > 1) {
    const std::int64_t middle = low + (high - low) / 2;
    if (const auto next = next_until_now(middle)) {
      last = next;
      low = middle;
    } else {
      high = middle;
    }
  }
  return last;
}

}  // namespace coxswain::api
