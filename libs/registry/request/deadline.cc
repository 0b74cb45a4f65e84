#include "libs/registry/request/deadline.h"

#include <algorithm>

#include "libs/api/rules/go_numbers.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {

bool is_long_running(const RequestInfo& info) { return is_long_running_name(info.subresource); }

std::optional<std::int64_t> time_left_ms(const Call& call) {
  if (call.info.verb == "watch" || is_long_running(call.info)) return std::nullopt;
  constexpr std::int64_t kLongestMs = 60'000;
  const std::int64_t asked_ms =
      api::go_duration(call.request().query_value("timeout")).value_or(0) / 1'000'000;
  return call.started_ms + (asked_ms > 0 ? std::min(asked_ms, kLongestMs) : kLongestMs) -
         call.core.clock.now_ms();
}

int seconds_until_deadline(const Call& call, int most) {
  const std::optional<std::int64_t> left_ms = time_left_ms(call);
  return left_ms ? static_cast<int>(std::clamp<std::int64_t>((*left_ms + 999) / 1000, 1, most)) : most;
}

api::Status deadline_exceeded() {
  // Kubernetes sends the first part, and its Go clients show the second one. Programs look for both.
  return api::timeout(
      "request did not complete within the allotted timeout: the server was unable to return a response in "
      "the time allotted");
}

}  // namespace coxswain::registry
