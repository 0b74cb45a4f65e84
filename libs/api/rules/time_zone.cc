#include "libs/api/rules/time_zone.h"

#include <algorithm>
#include <chrono>
#include <optional>

namespace coxswain::api {
namespace {

namespace chrono = std::chrono;

constexpr std::int64_t kDay = 86'400;

Error bad(const char* message) { return make_error(ErrorCode::kInvalidArgument, message); }

// --- POSIX rules -----------------------------------------------------------------------------------

class RuleReader {
 public:
  explicit RuleReader(std::string_view text) : text_(text) {}

  bool at_end() const { return text_.empty(); }
  bool skip(char c) {
    if (text_.empty() || text_[0] != c) return false;
    text_.remove_prefix(1);
    return true;
  }
  // "CET" or "<+03>".
  bool skip_name() {
    std::size_t length = 0;
    if (skip('<')) {
      length = text_.find('>');
      if (length == std::string_view::npos) return false;
      text_.remove_prefix(length + 1);
      return length > 0;
    }
    while (length < text_.size() && is_letter(text_[length])) ++length;
    text_.remove_prefix(length);
    return length > 0;
  }
  std::optional<int> number(int most) {
    int value = 0;
    std::size_t length = 0;
    for (; length < text_.size() && text_[length] >= '0' && text_[length] <= '9'; ++length) {
      value = value * 10 + (text_[length] - '0');
      if (value > most) return std::nullopt;
    }
    text_.remove_prefix(length);
    return length == 0 ? std::nullopt : std::optional(value);
  }
  // [+-]hours[:minutes[:seconds]]
  std::optional<std::int64_t> time() {
    const bool negative = skip('-');
    if (!negative) skip('+');
    const auto hours = number(167);
    if (!hours) return std::nullopt;
    std::int64_t seconds = *hours * std::int64_t{3'600};
    for (const std::int64_t unit : {60, 1}) {
      if (!skip(':')) break;
      const auto part = number(59);
      if (!part) return std::nullopt;
      seconds += *part * unit;
    }
    return negative ? -seconds : seconds;
  }
  std::optional<ClockChange> change() {
    ClockChange out;
    if (!skip(',')) return std::nullopt;
    if (skip('M')) {
      const auto month = number(12);
      const auto week = month && skip('.') ? number(5) : std::nullopt;
      const auto day = week && skip('.') ? number(6) : std::nullopt;
      if (!day || *month < 1 || *week < 1) return std::nullopt;
      out.month = *month;
      out.week = *week;
      out.day = *day;
    } else {
      out.kind = skip('J') ? ClockChange::Kind::kDayWithoutLeap : ClockChange::Kind::kDay;
      const auto day = number(365);
      if (!day) return std::nullopt;
      out.day = *day;
    }
    if (!skip('/')) return out;
    const auto at = time();
    if (!at) return std::nullopt;
    out.seconds = *at;
    return out;
  }

 private:
  static bool is_letter(char c) { return (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z'); }

  std::string_view text_;
};

std::int64_t days_since_1970(chrono::sys_days day) { return day.time_since_epoch().count(); }

// Returns the time of a clock change in a given year, in the local time that applies before the change.
std::int64_t local_time_of(const ClockChange& change, chrono::year year) {
  const chrono::sys_days new_year{year / chrono::January / 1};
  if (change.kind == ClockChange::Kind::kWeekday) {
    const chrono::month month(static_cast<unsigned>(change.month));
    const chrono::weekday weekday(static_cast<unsigned>(change.day));
    const chrono::sys_days day =
        change.week == 5 ? chrono::sys_days(year / month / weekday[chrono::last])
                         : chrono::sys_days(year / month / weekday[static_cast<unsigned>(change.week)]);
    return days_since_1970(day) * kDay + change.seconds;
  }
  int number = change.day;  // becomes the zero-based day of the year
  if (change.kind == ClockChange::Kind::kDayWithoutLeap && (!year.is_leap() || number < 60)) --number;
  return (days_since_1970(new_year) + number) * kDay + change.seconds;
}

// --- files -----------------------------------------------------------------------------------------

std::int64_t big_endian(std::string_view bytes) {
  std::uint64_t value = (bytes[0] & 0x80) != 0 ? ~std::uint64_t{0} : 0;
  for (const char byte : bytes) value = (value << 8) | static_cast<unsigned char>(byte);
  return static_cast<std::int64_t>(value);
}

constexpr std::size_t kHeaderBytes = 44;

// The parts of a file in one of its two formats.
struct Block {
  std::int64_t ut_marks = 0, standard_marks = 0, leaps = 0, times = 0, types = 0, letters = 0;

  static std::optional<Block> read(std::string_view bytes) {
    if (bytes.size() < kHeaderBytes || !bytes.starts_with("TZif")) return std::nullopt;
    Block block;
    std::size_t at = 20;
    for (std::int64_t* count :
         {&block.ut_marks, &block.standard_marks, &block.leaps, &block.times, &block.types, &block.letters}) {
      *count = big_endian(bytes.substr(at, 4));
      if (*count < 0 || *count > 100'000) return std::nullopt;
      at += 4;
    }
    return block;
  }
  std::size_t bytes(std::int64_t time_bytes) const {
    return static_cast<std::size_t>(times * (time_bytes + 1) + types * 6 + letters +
                                    leaps * (time_bytes + 4) + standard_marks + ut_marks);
  }
};

}  // namespace

Result<TimeZone> TimeZone::from_rule(std::string_view rule) {
  RuleReader in(rule);
  TimeZone zone;
  const auto standard = in.skip_name() ? in.time() : std::nullopt;
  if (!standard) return bad("a time zone begins with a name and an offset");
  zone.standard_offset_ = zone.first_offset_ = -*standard;  // POSIX offsets are positive west of UTC
  if (in.at_end()) return zone;
  if (!in.skip_name()) return bad("the name of the summer time is missing");
  zone.has_summer_ = true;
  zone.summer_offset_ = zone.standard_offset_ + 3'600;
  if (const auto summer = in.time()) zone.summer_offset_ = -*summer;
  const auto to_summer = in.change();
  const auto to_standard = to_summer ? in.change() : std::nullopt;
  if (!to_standard || !in.at_end()) return bad("the rule does not say when the clocks change");
  zone.to_summer_ = *to_summer;
  zone.to_standard_ = *to_standard;
  return zone;
}

Result<TimeZone> TimeZone::from_file(std::string_view bytes) {
  const auto old_format = Block::read(bytes);
  if (!old_format || bytes[4] < '2') return bad("not a time zone file of version 2 or later");
  bytes.remove_prefix(std::min(bytes.size(), kHeaderBytes + old_format->bytes(4)));
  const auto block = Block::read(bytes);
  if (!block || block->types == 0 || bytes.size() < kHeaderBytes + block->bytes(8) + 2)
    return bad("the time zone file is truncated");
  bytes.remove_prefix(kHeaderBytes);
  const auto times = static_cast<std::size_t>(block->times);
  const std::string_view types = bytes.substr(times * 9, static_cast<std::size_t>(block->types) * 6);
  const auto offset_of = [&](std::size_t type) { return big_endian(types.substr(type * 6, 4)); };
  const std::string_view footer = bytes.substr(block->bytes(8));
  const std::size_t end = footer.find('\n', 1);
  if (footer[0] != '\n' || end == std::string_view::npos) return bad("the time zone file is truncated");
  TimeZone zone;
  if (end > 1) {
    COX_ASSIGN_OR_RETURN(zone, from_rule(footer.substr(1, end - 1)));
  }
  zone.first_offset_ = offset_of(0);
  for (std::size_t i = 0; i < times; ++i) {
    const auto type = static_cast<unsigned char>(bytes[times * 8 + i]);
    if (type >= block->types) return bad("the time zone file is damaged");
    zone.changes_.push_back({big_endian(bytes.substr(i * 8, 8)), offset_of(type)});
  }
  if (!std::is_sorted(zone.changes_.begin(), zone.changes_.end(),
                      [](const Change& a, const Change& b) { return a.unix_seconds < b.unix_seconds; }))
    return bad("the time zone file is damaged");
  if (end == 1)
    zone.standard_offset_ = zone.changes_.empty() ? zone.first_offset_ : zone.changes_.back().offset;
  return zone;
}

std::int64_t TimeZone::offset_by_rule(std::int64_t unix_seconds) const {
  if (!has_summer_) return standard_offset_;
  const chrono::sys_days day{chrono::days(static_cast<int>((unix_seconds + standard_offset_) / kDay))};
  const chrono::year in = chrono::year_month_day(day).year();
  const std::int64_t begin = local_time_of(to_summer_, in) - standard_offset_;
  const std::int64_t end = local_time_of(to_standard_, in) - summer_offset_;
  const bool summer =
      begin < end ? unix_seconds >= begin && unix_seconds < end : unix_seconds >= begin || unix_seconds < end;
  return summer ? summer_offset_ : standard_offset_;
}

std::int64_t TimeZone::offset_at(std::int64_t unix_seconds) const {
  if (changes_.empty() || unix_seconds >= changes_.back().unix_seconds) return offset_by_rule(unix_seconds);
  const auto next =
      std::upper_bound(changes_.begin(), changes_.end(), unix_seconds,
                       [](std::int64_t time, const Change& change) { return time < change.unix_seconds; });
  return next == changes_.begin() ? first_offset_ : std::prev(next)->offset;
}

}  // namespace coxswain::api
