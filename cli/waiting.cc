#include "cli/waiting.h"

#include <algorithm>
#include <charconv>

#include "cli/selection.h"
#include "libs/common/base/sleep.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kPollMs = 250;
constexpr std::int64_t kLongestWatchMs = 300'000;

// Returns false when the watch has ended, or was not possible.
api::ApiResult<bool> watch_once(client::ApiClient& api, const ObjectReference& object,
                                const Deadline& deadline, const StateCheck& is_reached) {
  Selection by_name;
  by_name.field_selector = "metadata.name=" + object.name;
  std::vector<json::Value> found;
  const auto version = list_chunks(api, object, by_name, [&](json::Value chunk) {
    for (json::Value& item : items_of(*object.kind, std::move(chunk))) found.push_back(std::move(item));
  });
  if (!version.ok()) return false;
  api::ApiResult<bool> reached = is_reached(found.empty() ? nullptr : &found.front());
  if (!reached.ok() || *reached) return reached;
  const auto on_line = [&](std::string_view line) {
    const Result<json::Value> event = json::parse(line);
    const std::string type = event.ok() ? event->get_string("type") : "ERROR";
    if (type == "ERROR") return false;
    if (type != "BOOKMARK") reached = is_reached(type == "DELETED" ? nullptr : event->find("object"));
    return reached.ok() && !*reached;
  };
  const std::string query = client::make_query(
      {{"fieldSelector", by_name.field_selector}, {"resourceVersion", *version}, {"watch", "true"}});
  static_cast<void>(api.stream_lines(object.kind->info().path(object.ns) + query, {},
                                     std::clamp<std::int64_t>(deadline.left_ms(), 1, kLongestWatchMs),
                                     on_line, {}));
  return reached;
}

}  // namespace

Result<std::int64_t> parse_timeout(std::string_view flag, const std::string& text) {
  const Error wrong =
      make_error(ErrorCode::kInvalidArgument,
                 std::string(flag) + " must be a duration such as 30s or 5m, not \"" + text + "\"");
  std::string_view rest = std::string_view(text).substr(text.starts_with('-') ? 1 : 0);
  double ms = 0;
  do {
    const std::size_t digits = std::min(rest.find_first_not_of("0123456789."), rest.size());
    const std::string_view unit = rest.substr(digits, rest.substr(digits).find_first_of("0123456789."));
    double number = 0;
    const auto [end, error] = std::from_chars(rest.data(), rest.data() + digits, number);
    const double scale = unit == "ms"                  ? 1
                         : unit == "s" || unit.empty() ? 1e3
                         : unit == "m"                 ? 6e4
                         : unit == "h"                 ? 36e5
                                                       : 0;
    if (error != std::errc() || end != rest.data() + digits || scale == 0) return wrong;
    ms += number * scale;
    rest.remove_prefix(digits + unit.size());
  } while (!rest.empty());
  return text.starts_with('-') ? kWeekMs : static_cast<std::int64_t>(std::min(ms, 1e15));
}

Deadline::Deadline(std::int64_t from_now_ms) : end_ms_(system_clock().now_ms() + from_now_ms) {}

std::int64_t Deadline::left_ms() const {
  return std::max<std::int64_t>(0, end_ms_ - system_clock().now_ms());
}

bool Deadline::pause(std::int64_t ms) const {
  const std::int64_t left = left_ms();
  return left > 0 && sleep_for_ms(std::min(ms, left), {});
}

api::ApiResult<bool> wait_for(client::ApiClient& api, const ObjectReference& object, const Deadline& deadline,
                              const StateCheck& is_reached) {
  do {
    const auto live = api.raw("GET", object.kind->info().path(object.ns, object.name));
    if (!live.ok() && !client::is_not_found(live.error())) {
      const bool may_pass = live.error().code >= 500 || live.error().code == 429;
      if (!may_pass || deadline.left_ms() == 0) return live.error();
      continue;
    }
    api::ApiResult<bool> reached = is_reached(live.ok() ? &*live : nullptr);
    if (reached.ok() && !*reached && deadline.left_ms() > 0)
      reached = watch_once(api, object, deadline, is_reached);
    if (!reached.ok() || *reached) return reached;
  } while (deadline.pause(kPollMs));
  return false;
}

}  // namespace coxswain::cli
