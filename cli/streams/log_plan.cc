#include "cli/streams/log_plan.h"

#include "libs/client/api_client.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli::streams {
namespace {

std::optional<std::pair<std::int64_t, std::int64_t>> time_of(std::string_view stamp) {
  std::int64_t ms = 0;
  if (stamp.size() > 40 || !parse_rfc3339(std::string(stamp), &ms)) return std::nullopt;
  std::string fraction;
  if (const std::size_t dot = stamp.find('.'); dot != stamp.npos)
    fraction = stamp.substr(dot + 1, stamp.find_first_not_of("0123456789", dot + 1) - dot - 1);
  fraction.resize(9, '0');
  return std::pair(ms / 1000, parse_int64(fraction).value_or(0));
}

}  // namespace

std::string LogQuery::text(const std::string& container) const {
  const auto flag = [](bool is_set) { return is_set ? "true" : ""; };
  const auto number = [](std::int64_t value, std::int64_t least) {
    return value >= least ? std::to_string(value) : "";
  };
  return client::make_query({{"follow", flag(follow)},
                             {"previous", flag(previous)},
                             {"timestamps", flag(timestamps)},
                             {"insecureSkipTLSVerifyBackend", flag(skip_backend_check)},
                             {"tailLines", number(tail, 0)},
                             {"sinceSeconds", number(since_seconds, 1)},
                             {"sinceTime", since_time},
                             {"limitBytes", number(limit_bytes, 1)},
                             {"deletedUID", deleted_uid},
                             {"node", node},
                             {"container", container}});
}

void LogLines::feed(std::string_view bytes, const OnLine& on_line) {
  while (!bytes.empty()) {
    const std::size_t end = bytes.find('\n');
    pending_ += bytes.substr(0, end);
    bytes.remove_prefix(end == bytes.npos ? bytes.size() : end + 1);
    if (end == bytes.npos && pending_.size() < kMostBytes) return;
    on_line(pending_);
    pending_.clear();
  }
}

void LogLines::finish(const OnLine& on_line) {
  if (!pending_.empty()) on_line(std::exchange(pending_, {}));
}

void LogCursor::resume(LogQuery& query, const std::string& run) {
  run_ = run;
  doubts_ = false;
  expects_printed_line_ = newest_ && run == printed_run_ && doubted_requests_ < kMostDoubts;
  query.timestamps = true;
  if (!newest_) return;
  query.tail = -1;
  query.since_seconds = 0;
  query.since_time = format_rfc3339(newest_->first * 1000);
  to_skip_ = at_newest_;
  is_catching_up_ = true;
}

std::optional<std::string_view> LogCursor::take(std::string_view line) {
  const std::size_t space = line.find(' ');
  const std::optional<Time> time = time_of(line.substr(0, space));
  if (!time) return is_catching_up_ ? std::nullopt : std::optional(line);  // the rest of a long line
  if (std::exchange(expects_printed_line_, false) && *time > *newest_) {
    doubts_ = true;
    ++doubted_requests_;
  }
  if (doubts_) return std::nullopt;
  // Lines of stdout and stderr may be slightly out of order, so old times count only at the start.
  if (is_catching_up_ && *time < *newest_) return std::nullopt;
  if (is_catching_up_ && *time == *newest_ && to_skip_ > 0) {
    --to_skip_;
    return std::nullopt;
  }
  is_catching_up_ = false;
  printed_run_ = run_;
  doubted_requests_ = 0;
  if (!newest_ || *time > *newest_) at_newest_ = 0;
  if (!newest_ || *time >= *newest_) {
    newest_ = time;
    ++at_newest_;
  }
  return space == line.npos ? std::string_view() : line.substr(space + 1);
}

ContainerRun latest_run(const json::Value& status) {
  ContainerRun run;
  run.is_running = status.find_path({"state", "running"}) != nullptr;
  const json::Value* ended = status.find_path({"state", "terminated"});
  if (ended == nullptr && !run.is_running) ended = status.find_path({"lastState", "terminated"});
  if (run.is_running) run.id = status.get_string("containerID", "?");
  if (ended != nullptr) {
    run.id = ended->get_string("containerID", status.get_string("containerID", "?"));
    const std::string reason = ended->get_string("reason");
    run.ending = "exited with code " + std::to_string(ended->get_int("exitCode")) +
                 (reason.empty() ? "" : " (" + reason + ")");
  }
  const std::string waits = status.get_string_path({"state", "waiting", "reason"});
  if (!waits.empty() && waits != "ContainerCreating" && waits != "PodInitializing")
    run.delay = "is waiting: " + waits;
  return run;
}

}  // namespace coxswain::cli::streams
