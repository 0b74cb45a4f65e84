// Parses numbers and durations as Go does, with Go's error messages, which clients expect. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "libs/common/base/result.h"

namespace coxswain::api {

// "+5", "-12"; the error is `strconv.Atoi: parsing "x": invalid syntax`.
Result<std::int64_t> go_atoi(std::string_view text);

// strconv.ParseFloat: "1.5e3", "1_000", "0x1.8p3", "-Inf". Returns nullopt for other text, and for an
// overflow.
std::optional<double> go_float(std::string_view text);

// Nanoseconds of "1h30m", "1.5s", "-10ms".
Result<std::int64_t> go_duration(std::string_view text);

}  // namespace coxswain::api
