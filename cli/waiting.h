// Waits until an object on the server is in some state.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "cli/discovery.h"

namespace coxswain::cli {

inline constexpr std::int64_t kWeekMs = 7LL * 24 * 3600 * 1000;  // kubectl's "forever"

// The milliseconds of a flag such as --timeout: "90s", "1.5m", "1h30m", or a number of seconds. A negative
// duration is kWeekMs. Pure.
Result<std::int64_t> parse_timeout(std::string_view flag, const std::string& text);

class Deadline {
 public:
  explicit Deadline(std::int64_t from_now_ms);
  std::int64_t left_ms() const;  // never below 0
  // Sleeps, but not beyond the deadline. Returns false if it had passed already.
  bool pause(std::int64_t ms) const;

 private:
  std::int64_t end_ms_;
};

// Gets null while the object does not exist. An error ends the wait.
using StateCheck = std::function<api::ApiResult<bool>(const json::Value* live)>;

// Calls `is_reached` with the object, at least once and again after each change. Returns false when the time
// is over first. It watches the object, or polls if the user may not watch, and outlasts a restart of the
// server.
api::ApiResult<bool> wait_for(client::ApiClient& api, const ObjectReference& object, const Deadline& deadline,
                              const StateCheck& is_reached);

}  // namespace coxswain::cli
