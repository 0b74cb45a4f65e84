// The parts of timestamps and durations. A named time zone is read from this machine when it is first used:
// that is the only thing that an expression reads besides its inputs.
#include <ctime>
#include <map>
#include <mutex>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/api/cel/times.h"
#include "libs/api/rules/time_zone.h"
#include "libs/api/rules/time_zones.h"
#include "libs/common/base/strings.h"
#include "libs/common/files/whole_file.h"

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kMaxZoneBytes = 256 * 1024;

std::optional<std::int64_t> named_offset(std::string_view name, std::int64_t seconds) {
  if (name.empty() || name == "UTC") return 0;
  if (!is_time_zone(name)) return std::nullopt;  // the name is used in a file path
  static std::mutex mutex;
  static std::map<std::string, std::optional<TimeZone>> zones;
  const std::lock_guard lock(mutex);
  const auto [place, is_new] = zones.try_emplace(std::string(name));
  if (is_new) {
    const Result<std::string> bytes = read_file_at_once("/usr/share/zoneinfo/" + place->first, kMaxZoneBytes);
    Result<TimeZone> zone = TimeZone::from_file(bytes.value_or(""));
    if (zone.ok()) place->second = *std::move(zone);
  }
  return place->second ? std::optional(place->second->offset_at(seconds)) : std::nullopt;
}

// The zone is a name, or an offset such as "-02:30".
std::optional<std::int64_t> offset_of(std::string_view zone, std::int64_t seconds) {
  const std::size_t colon = zone.substr(0, 4).find(':');
  if (colon == std::string_view::npos) return named_offset(zone, seconds);
  const std::size_t start = zone.starts_with('-') || zone.starts_with('+') ? 1 : 0;
  const auto hours = parse_uint64(zone.substr(start, colon - start)),
             minutes = parse_uint64(zone.substr(colon + 1, 3));
  if (!hours || !minutes || *hours > 23 || *minutes > 59 || zone.size() > colon + 3) return std::nullopt;
  return (zone.starts_with('-') ? -60 : 60) * static_cast<std::int64_t>(*hours * 60 + *minutes);
}

template <int std::tm::*kPart, int kPlus = 0>
Value part(Machine& machine, Arguments a) {
  const std::string_view zone = a[1].kind == Kind::kString ? a[1].text() : "";
  const std::optional<std::int64_t> offset = offset_of(zone, a[0].integer);
  if (!offset) return machine.error("unknown time zone " + std::string(zone.substr(0, 64)));
  const std::time_t local = a[0].integer + *offset;
  std::tm time{};
  gmtime_r(&local, &time);
  return integer_value(time.*kPart + kPlus);
}

Value milliseconds(Machine& machine, Arguments a) {
  const Value seconds = part<&std::tm::tm_sec>(machine, a);  // fails for an unknown zone
  return seconds.is_error() ? seconds : integer_value(a[0].size / 1'000'000);
}

template <std::int64_t kNanos>
Value whole(Machine&, Arguments a) {
  return integer_value(a[0].integer / kNanos);
}

#define COX_PART(name, ...) \
  {"(timestamp)." name "() int", __VA_ARGS__}, { "(timestamp)." name "(string) int", __VA_ARGS__ }
constexpr FunctionDefinition kFunctions[] = {
    COX_PART("getFullYear", part<&std::tm::tm_year, 1900>),
    COX_PART("getMonth", part<&std::tm::tm_mon>),
    COX_PART("getDayOfYear", part<&std::tm::tm_yday>),
    COX_PART("getDayOfMonth", part<&std::tm::tm_mday, -1>),
    COX_PART("getDate", part<&std::tm::tm_mday>),
    COX_PART("getDayOfWeek", part<&std::tm::tm_wday>),
    COX_PART("getHours", part<&std::tm::tm_hour>),
    COX_PART("getMinutes", part<&std::tm::tm_min>),
    COX_PART("getSeconds", part<&std::tm::tm_sec>),
    COX_PART("getMilliseconds", milliseconds),
    {"(duration).getHours() int", whole<3600 * kNanosPerSecond>},
    {"(duration).getMinutes() int", whole<60 * kNanosPerSecond>},
    {"(duration).getSeconds() int", whole<kNanosPerSecond>},
    {"(duration).getMilliseconds() int", whole<1'000'000>},
};
#undef COX_PART

}  // namespace

std::span<const FunctionDefinition> time_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
