#include "libs/api/cel/times.h"

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <ctime>

#include "libs/api/rules/go_numbers.h"
#include "libs/common/base/strings.h"

namespace coxswain::api::cel {
namespace {

constexpr std::int64_t kFirstSecond = -62'135'596'800;
constexpr std::int64_t kLastSecond = 253'402'300'799;

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// In the pattern, 0 stands for any digit.
bool fits(std::string_view text, std::string_view pattern) {
  return std::equal(text.begin(), text.end(), pattern.begin(), pattern.end(),
                    [](char c, char wanted) { return wanted == '0' ? is_digit(c) : c == wanted; });
}

int number_at(std::string_view text, std::size_t at, std::size_t digits = 2) {
  int number = 0;
  for (const char c : text.substr(at, digits)) number = 10 * number + (c - '0');
  return number;
}

// Formats nanoseconds as a fraction of a second: ".25" for 250,000,000, and "" for 0.
std::string fraction_text(std::int64_t nanos) {
  if (nanos == 0) return "";
  std::string text = std::to_string(kNanosPerSecond + nanos);
  text.front() = '.';
  text.erase(text.find_last_not_of('0') + 1);
  return text;
}

std::int64_t nanos_of_unit(const std::string& unit) {
  struct Unit {
    std::string_view short_name, other_name, start;
    std::int64_t nanos;
  };
  constexpr std::int64_t kHour = 3600 * kNanosPerSecond;
  constexpr Unit kUnits[] = {{"ns", "ns", "nano", 1},          {"us", "us", "micro", 1000},
                             {"ms", "ms", "milli", 1'000'000}, {"s", "s", "sec", kNanosPerSecond},
                             {"m", "m", "min", kHour / 60},    {"h", "hr", "hour", kHour},
                             {"d", "d", "day", 24 * kHour},    {"w", "wk", "week", 7 * 24 * kHour}};
  for (const Unit& each : kUnits) {
    if (unit == each.short_name || unit == each.other_name || unit.starts_with(each.start)) return each.nanos;
  }
  return 0;
}

}  // namespace

Value timestamp_value(std::int64_t seconds, std::int64_t nanos) {
  const std::int64_t rest = (nanos % kNanosPerSecond + kNanosPerSecond) % kNanosPerSecond;
  const __int128 whole = seconds + (__int128{nanos} - rest) / kNanosPerSecond;
  if (whole < kFirstSecond || whole > kLastSecond) return fixed_error("timestamp overflow");
  Value made = integer_value(static_cast<std::int64_t>(whole), Kind::kTimestamp);
  made.size = static_cast<std::uint32_t>(rest);
  return made;
}

std::optional<Value> parse_timestamp(std::string_view text) {
  if (!fits(text.substr(0, 19), "0000-00-00T00:00:00")) return std::nullopt;
  const std::chrono::year_month_day date =
      std::chrono::year(number_at(text, 0, 4)) / number_at(text, 5) / number_at(text, 8);
  const int hour = number_at(text, 11), minute = number_at(text, 14), second = number_at(text, 17);
  if (!date.ok() || hour > 23 || minute > 59 || second > 59) return std::nullopt;
  std::int64_t seconds = std::chrono::sys_days(date).time_since_epoch().count() * std::int64_t{86'400} +
                         hour * 3600 + minute * 60 + second;
  text.remove_prefix(19);
  std::int64_t nanos = 0;
  if (fits(text.substr(0, 2), ".0")) {
    text.remove_prefix(1);
    for (std::int64_t unit = kNanosPerSecond / 10; !text.empty() && is_digit(text.front()); unit /= 10) {
      nanos += unit * (text.front() - '0');
      text.remove_prefix(1);
    }
  }
  if (fits(text, "+00:00") || fits(text, "-00:00")) {
    if (number_at(text, 1) > 23 || number_at(text, 4) > 59) return std::nullopt;
    seconds -= (text.front() == '+' ? 60 : -60) * (number_at(text, 1) * 60 + number_at(text, 4));
  } else if (text != "Z") {
    return std::nullopt;
  }
  return timestamp_value(seconds, nanos);
}

std::optional<Value> parse_schema_duration(std::string_view text) {
  if (const Result<std::int64_t> nanos = go_duration(text); nanos.ok())
    return integer_value(*nanos, Kind::kDuration);
  const auto take = [&](const auto& belongs) {
    const std::string_view part(text.begin(), std::find_if_not(text.begin(), text.end(), belongs));
    text.remove_prefix(part.size());
    return part;
  };
  std::optional<std::int64_t> sum;
  while (!text.empty()) {
    take([](char c) { return !is_digit(c); });
    const std::optional<std::int64_t> count = parse_int64(take(is_digit));
    take([](char c) { return c == ' '; });
    const std::int64_t unit =
        nanos_of_unit(to_lower(take([](char c) { return (c | 32) >= 'a' && (c | 32) <= 'z'; })));
    if (!count || unit == 0) continue;
    const __int128 next = sum.value_or(0) + __int128{*count} * unit;
    if (next > INT64_MAX) return std::nullopt;
    sum = static_cast<std::int64_t>(next);
  }
  return sum ? std::optional(integer_value(*sum, Kind::kDuration)) : std::nullopt;
}

std::string timestamp_text(const Value& timestamp) {
  const std::time_t seconds = timestamp.integer;
  std::tm time{};
  gmtime_r(&seconds, &time);
  char text[80];
  std::snprintf(text, sizeof text, "%04d-%02d-%02dT%02d:%02d:%02d", time.tm_year + 1900, time.tm_mon + 1,
                time.tm_mday, time.tm_hour, time.tm_min, time.tm_sec);
  return text + fraction_text(timestamp.size) + "Z";
}

std::string duration_text(const Value& duration) {
  const std::int64_t sign = duration.integer < 0 ? -1 : 1;
  return (sign < 0 ? "-" : "") + std::to_string(duration.integer / kNanosPerSecond * sign) +
         fraction_text(duration.integer % kNanosPerSecond * sign) + "s";
}

}  // namespace coxswain::api::cel
