#include "libs/api/rules/cron_schedule.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "libs/api/rules/go_numbers.h"
#include "libs/common/base/strings.h"

namespace coxswain::api {
namespace {

struct Bounds {
  std::int64_t first;
  std::int64_t last;
  const char* names;  // three-letter names of the values from `first` on, or null
};
constexpr Bounds kMinutes{0, 59, nullptr};
constexpr Bounds kHours{0, 23, nullptr};
constexpr Bounds kDays{1, 31, nullptr};
constexpr Bounds kMonths{1, 12, "janfebmaraprmayjunjulaugsepoctnovdec"};
constexpr Bounds kWeekdays{0, 6, "sunmontuewedthufrisat"};

// One field of a schedule: the values that it matches, and whether it is a wildcard.
struct Field {
  std::uint64_t bits = 0;
  bool any = false;
};

Error bad(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

std::uint64_t bits_of(std::int64_t first, std::int64_t last, std::int64_t step) {
  std::uint64_t bits = 0;
  for (std::int64_t i = first; i <= last; i += std::min<std::int64_t>(step, 64))
    bits |= std::uint64_t{1} << i;
  return bits;
}

Field always(const Bounds& bounds) { return {bits_of(bounds.first, bounds.last, 1), true}; }

// Splits off at most `most` parts. A schedule may be as long as a request, so splitting all of it would take
// too much memory.
std::vector<std::string_view> first_parts(std::string_view text, char separator, std::size_t most) {
  std::vector<std::string_view> parts;
  while (parts.size() < most) {
    const std::size_t end = text.find(separator);
    parts.push_back(text.substr(0, end));
    if (end == std::string_view::npos) break;
    text.remove_prefix(end + 1);
  }
  return parts;
}

Result<std::int64_t> number(std::string_view text) {
  const Result<std::int64_t> parsed = go_atoi(text);
  if (!parsed.ok())
    return bad("failed to parse int from " + std::string(text) + ": " + parsed.error().message);
  if (*parsed < 0)
    return bad("negative number (" + std::to_string(*parsed) + ") not allowed: " + std::string(text));
  return *parsed;
}

Result<std::int64_t> number_or_name(std::string_view text, const Bounds& bounds) {
  if (bounds.names != nullptr && text.size() == 3) {
    const std::string_view names = bounds.names;
    const std::string name = to_lower(text);
    for (std::size_t i = 0; i < names.size(); i += 3) {
      if (names.substr(i, 3) == name) return bounds.first + static_cast<std::int64_t>(i / 3);
    }
  }
  return number(text);
}

// Parses the `low-high` part of `low-high/step`.
Result<void> read_range(std::string_view expression, std::string_view range, const Bounds& bounds,
                        std::int64_t& first, std::int64_t& last) {
  const std::vector<std::string_view> ends = first_parts(range, '-', 3);
  COX_ASSIGN_OR_RETURN(first, number_or_name(ends[0], bounds));
  last = first;
  if (ends.size() > 2) return bad("too many hyphens: " + std::string(expression));
  if (ends.size() == 2) {
    COX_ASSIGN_OR_RETURN(last, number_or_name(ends[1], bounds));
  }
  return {};
}

Result<void> check_range(std::string_view expression, const Bounds& bounds, std::int64_t first,
                         std::int64_t last, std::int64_t step) {
  const std::string start = "beginning of range (" + std::to_string(first) + ") ";
  const std::string end = "end of range (" + std::to_string(last) + ")";
  const std::string where = ": " + std::string(expression);
  if (first < bounds.first)
    return bad(start + "below minimum (" + std::to_string(bounds.first) + ")" + where);
  if (last > bounds.last) return bad(end + " above maximum (" + std::to_string(bounds.last) + ")" + where);
  if (first > last) return bad(start + "beyond " + end + where);
  if (step == 0) return bad("step of range should be a positive number" + where);
  return {};
}

Result<Field> read_expression(std::string_view expression, const Bounds& bounds) {
  const std::vector<std::string_view> parts = first_parts(expression, '/', 3);
  const std::string_view range = parts[0];
  const std::string_view low = range.substr(0, range.find('-'));
  const bool any = low == "*" || low == "?";
  std::int64_t first = bounds.first, last = bounds.last, step = 1;
  if (!any) {
    COX_RETURN_IF_ERROR(read_range(expression, range, bounds, first, last));
  }
  if (parts.size() > 2) return bad("too many slashes: " + std::string(expression));
  if (parts.size() == 2) {
    COX_ASSIGN_OR_RETURN(step, number(parts[1]));
    if (!range.contains('-')) last = bounds.last;  // "5/10" is "5-59/10"
  }
  COX_RETURN_IF_ERROR(check_range(expression, bounds, first, last, step));
  return Field{bits_of(first, last, step), any && step == 1};
}

Result<Field> read_field(std::string_view text, const Bounds& bounds) {
  Field field;
  while (!text.empty()) {
    const std::string_view expression = text.substr(0, text.find(','));
    text.remove_prefix(std::min(text.size(), expression.size() + 1));
    if (expression.empty()) continue;
    COX_ASSIGN_OR_RETURN(const Field part, read_expression(expression, bounds));
    field.bits |= part.bits;
    field.any = field.any || part.any;
  }
  return field;
}

CronSchedule made_of(Field minutes, Field hours, Field days, Field months, Field weekdays) {
  CronSchedule schedule;
  schedule.minutes = minutes.bits;
  schedule.hours = hours.bits;
  schedule.days = days.bits;
  schedule.months = months.bits;
  schedule.weekdays = weekdays.bits;
  schedule.any_day = days.any;
  schedule.any_weekday = weekdays.any;
  return schedule;
}

Result<CronSchedule> read_name(std::string_view text) {
  const Field start{1, false}, first{2, false};
  const Field hours = always(kHours), days = always(kDays), months = always(kMonths),
              weekdays = always(kWeekdays);
  if (text == "@yearly" || text == "@annually") return made_of(start, start, first, first, weekdays);
  if (text == "@monthly") return made_of(start, start, first, months, weekdays);
  if (text == "@weekly") return made_of(start, start, days, months, start);
  if (text == "@daily" || text == "@midnight") return made_of(start, start, days, months, weekdays);
  if (text == "@hourly") return made_of(start, hours, days, months, weekdays);
  constexpr std::string_view kEvery = "@every ";
  if (!text.starts_with(kEvery)) return bad("unrecognized descriptor: " + std::string(text));
  const std::string_view period = text.substr(kEvery.size());
  const Result<std::int64_t> nanos = go_duration(period);
  if (!nanos.ok())
    return bad("failed to parse duration " + std::string(period) + ": " + nanos.error().message);
  CronSchedule schedule;
  schedule.every_seconds = std::max<std::int64_t>(1, *nanos / 1'000'000'000);
  return schedule;
}

// Returns the words of `text`, each followed by one space, and their count.
std::pair<std::string, std::size_t> words_of(std::string_view text) {
  constexpr std::string_view kSpaces = " \t\n\v\f\r";
  std::pair<std::string, std::size_t> words;
  while (true) {
    const std::size_t start = text.find_first_not_of(kSpaces);
    if (start == std::string_view::npos) return words;
    text.remove_prefix(start);
    const std::size_t end = std::min(text.find_first_of(kSpaces), text.size());
    words.first.append(text.substr(0, end)) += ' ';
    ++words.second;
    text.remove_prefix(end);
  }
}

}  // namespace

Result<CronSchedule> parse_cron_schedule(std::string_view text) {
  if (text.empty()) return bad("empty spec string");
  if (text.starts_with("TZ=") || text.starts_with("CRON_TZ=")) {
    // Validation refuses this prefix, which the field timeZone replaces. The rest is still checked.
    const std::size_t space = text.find(' ');
    if (space == std::string_view::npos)
      return bad("invalid schedule format: there is nothing after the time zone");
    text = trim(text.substr(space));
  }
  if (text.starts_with("@")) return read_name(text);
  const auto [words, count] = words_of(text);
  constexpr const Bounds* kFields[] = {&kMinutes, &kHours, &kDays, &kMonths, &kWeekdays};
  if (count != std::size(kFields)) {
    return bad("expected exactly 5 fields, found " + std::to_string(count) + ": [" +
               words.substr(0, words.empty() ? 0 : words.size() - 1) + "]");
  }
  const std::vector<std::string_view> fields = first_parts(words, ' ', std::size(kFields));
  Field read[std::size(kFields)];
  for (std::size_t i = 0; i < std::size(kFields); ++i) {
    COX_ASSIGN_OR_RETURN(read[i], read_field(fields[i], *kFields[i]));
  }
  return made_of(read[0], read[1], read[2], read[3], read[4]);
}

}  // namespace coxswain::api
