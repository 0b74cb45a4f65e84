// Timestamps and durations as text.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libs/api/cel/value.h"

namespace coxswain::api::cel {

inline constexpr std::int64_t kNanosPerSecond = 1'000'000'000;

// Returns an error outside the years 1 to 9999. `nanos` may be negative, or more than a second.
Value timestamp_value(std::int64_t seconds, std::int64_t nanos);
std::optional<Value> parse_timestamp(std::string_view rfc3339);
// Parses the schema format "duration": a Go duration, or a text such as "3 days" or "2w".
std::optional<Value> parse_schema_duration(std::string_view text);
std::string timestamp_text(const Value& timestamp);
std::string duration_text(const Value& duration);  // "1.5s"

}  // namespace coxswain::api::cel
