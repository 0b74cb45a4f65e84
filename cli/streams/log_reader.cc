#include "cli/streams/log_reader.h"

#include <condition_variable>
#include <cstdio>
#include <mutex>
#include <thread>

#include "cli/colour.h"
#include "cli/log_sources.h"
#include "cli/streams/failure.h"
#include "cli/streams/log_filter.h"
#include "cli/streams/pod_search.h"
#include "cli/terminal.h"
#include "libs/client/core_kinds.h"
#include "libs/http/async_client.h"

namespace coxswain::cli::streams {
namespace {

constexpr std::int64_t kLogRetryMs = 1'000, kLongestLogRetryMs = 16'000;
// The time that the log of a deleted pod or an old run gets to end.
constexpr std::int64_t kLastLinesMs = 2'000;

struct FollowedLog {
  LogSource source;  // does not change, like the prefix, so the reader needs no lock for them
  std::string prefix;
  ContainerRun run;
  std::string first_id;  // the run that existed when the command began
  // What the user has been told.
  std::string said_started, said_ended, said_delay, said_problem;
  std::string read_id;  // the log of this run was read to its end after the run had ended
  std::int64_t gone_ms = 0, new_run_ms = 0, not_before_ms = 0, pause_ms = kLogRetryMs;
  LogCursor cursor;  // belongs to the reader while there is one
  bool has_reader = false;
  std::jthread reader;
};

// One thread watches the pods, one thread reads each log, and the calling thread starts and stops the
// readers.
class PodFollower {
 public:
  PodFollower(const Session& session, const FollowOptions& options) : session_(session), options_(options) {}

  Failure run() {
    const std::jthread watcher([this] {
      client::ListOptions selectors;
      selectors.label_selector = options_.label_selector;
      selectors.field_selector = options_.field_selector;
      const Outcome<void> watched =
          watch_pods(session_, options_.ns, selectors, 0, [this](const PodsByUid& pods) {
            take(pods);
            return true;
          });
      const std::lock_guard lock(mutex_);
      failure_ = watched.ok() ? refusal("the watch of the pods has ended") : watched.error();
      changed_.notify_one();
    });
    std::unique_lock lock(mutex_);
    while (!failure_) {
      reconcile(system_clock().now_ms());
      changed_.wait_for(lock, std::chrono::milliseconds(500));
    }
    return *failure_;
  }

 private:
  static void tell(const FollowedLog& log, const std::string& news) {
    complain(printable_line("pod/" + log.source.pod + "/" + log.source.container + " " + news) + "\n");
  }

  bool has_logs_of(const std::string& uid) const {
    const auto found = logs_.lower_bound({uid, ""});
    return found != logs_.end() && found->first.first == uid;
  }

  void take(const PodsByUid& pods) {
    const std::lock_guard lock(mutex_);
    for (const auto& [uid, pod] : pods) {
      const auto choice = choose_containers(pod, options_.container, options_.all_containers);
      if (!choice.ok() && is_first_list_) complain("warning: " + choice.error().message + "\n");
      if (!choice.ok()) continue;
      if (!has_logs_of(uid)) ++pods_seen_;
      for (const std::string& container : choice->names) {
        FollowedLog& log = logs_[{uid, container}];
        if (log.source.ns.empty()) {
          log.source = {options_.ns, pod.get_string_path({"metadata", "name"}), container};
          if (options_.prefix) log.prefix = log_prefix(log.source, pods_seen_ - 1);
        }
        const ContainerRun run = latest_run(container_status(pod, container));
        if (run != log.run) log.not_before_ms = 0;
        if (run.id != log.run.id) log.new_run_ms = system_clock().now_ms();
        log.run = run;
        log.gone_ms = 0;
        if (is_first_list_) log.first_id = log.said_started = run.id;
      }
    }
    for (auto& [key, log] : logs_)
      if (log.gone_ms == 0 && !pods.contains(key.first)) log.gone_ms = system_clock().now_ms();
    if (is_first_list_ && pods.empty()) complain("No pods match yet. Their logs follow when they start.\n");
    is_first_list_ = false;
    changed_.notify_one();
  }

  void reconcile(std::int64_t now_ms) {
    for (auto at = logs_.begin(); at != logs_.end();) {
      FollowedLog& log = at->second;
      if (log.gone_ms == 0) advance(log, now_ms);
      if (log.gone_ms != 0 && now_ms > log.gone_ms + kLastLinesMs) log.reader.request_stop();
      if (log.gone_ms == 0 || log.has_reader) {
        ++at;
        continue;
      }
      const std::string uid = at->first.first, name = log.source.pod;
      at = logs_.erase(at);
      if (!has_logs_of(uid)) complain("pod/" + printable_line(name) + " is gone\n");
    }
  }

  void advance(FollowedLog& log, std::int64_t now_ms) {
    if (log.has_reader) {
      // Notices about a container come after its last line. But a reader that is still open so long after a
      // restart is already reading the new run.
      if (now_ms > log.new_run_ms + kLastLinesMs) tell_start(log);
      return;
    }
    const ContainerRun& run = log.run;
    if (run.id == log.read_id || run.id.empty()) {
      if (!run.id.empty() && std::exchange(log.said_ended, run.id) != run.id) tell(log, run.ending);
      if (std::exchange(log.said_delay, run.delay) != run.delay && !run.delay.empty()) tell(log, run.delay);
      return;
    }
    if (now_ms < log.not_before_ms) return;
    if (readers_ >= options_.most_logs) {
      return tell_problem(log, "is left out, because " + std::to_string(readers_) +
                                   " logs are open: use --max-log-requests to increase the limit");
    }
    tell_start(log);
    LogQuery query = options_.query;
    if (run.id != log.first_id) query = {.follow = true, .skip_backend_check = query.skip_backend_check};
    log.cursor.resume(query, run.id);
    ++readers_;
    log.has_reader = true;
    log.reader = std::jthread([this, &log, query, run](std::stop_token stop) {
      const Outcome<void> outcome = print(log, query, stop);
      const std::lock_guard lock(mutex_);
      conclude(log, run, outcome);
    });
  }

  Outcome<void> print(FollowedLog& log, const LogQuery& query, std::stop_token stop) const {
    const LogLines::OnLine on_line = [&](std::string_view line) {
      if (const auto text = log.cursor.take(line))
        print_log_line(log.prefix, options_.query.timestamps ? line : *text);
    };
    LogLines lines;
    const auto take = [&](std::string_view bytes) {
      lines.feed(bytes, on_line);
      return std::fflush(stdout) == 0 && !log.cursor.doubts();
    };
    // After an error, the next request brings the incomplete line again.
    COX_RETURN_IF_ERROR(read_log(session_, log.source, query, take, stop));
    lines.finish(on_line);
    std::fflush(stdout);
    return {};
  }

  void conclude(FollowedLog& log, const ContainerRun& run, const Outcome<void>& outcome) {
    if (outcome.ok() && !run.is_running && !log.cursor.doubts()) log.read_id = run.id;
    // The first error is expected when a container is removed, and the status of the pod then explains it.
    if (!outcome.ok() && log.gone_ms == 0 && log.pause_ms > kLogRetryMs)
      tell_problem(log, "cannot be read now: " + outcome.error().message);
    log.pause_ms = outcome.ok() ? kLogRetryMs : std::min(2 * log.pause_ms, kLongestLogRetryMs);
    if (log.run == run) log.not_before_ms = system_clock().now_ms() + log.pause_ms;
    log.has_reader = false;
    --readers_;
    changed_.notify_one();
  }

  static void tell_start(FollowedLog& log) {
    if (log.run.id.empty() || log.said_started == log.run.id) return;
    tell(log, std::exchange(log.said_started, log.run.id).empty() ? "started" : "started again");
  }

  static void tell_problem(FollowedLog& log, const std::string& problem) {
    if (std::exchange(log.said_problem, problem) != problem) tell(log, problem);
  }

  const Session& session_;
  const FollowOptions& options_;
  std::mutex mutex_;
  std::condition_variable changed_;
  // guarded by mutex_
  bool is_first_list_ = true;
  std::size_t readers_ = 0, pods_seen_ = 0;
  std::optional<Failure> failure_;
  std::map<std::pair<std::string, std::string>, FollowedLog> logs_;  // by the pod's uid and the container
};

}  // namespace

Outcome<void> read_log(const Session& session, const LogSource& source, const LogQuery& query,
                       const std::function<bool(std::string_view)>& take, std::stop_token stop) {
  http::ClientRequest request;
  request.target = client::kPods.path(source.ns, source.pod, "log") + query.text(source.container);
  request.headers.emplace_back("Accept", "*/*");
  request.timeout_ms = 0;
  COX_ASSIGN_OR_RETURN(const http::ClientResponse response,
                       session.api->transport()->stream(request, nullptr, take, stop));
  if (response.status < 200 || response.status >= 300) return server_error(status_of(response));
  return {};
}

void print_log_line(std::string_view prefix, std::string_view line) {
  // stdio locks the stream for each call.
  put(std::string(prefix)
          .append(stdout_is_terminal() ? std::string_view(filtered_log_line(line)) : line)
          .append("\n"));
}

std::string log_prefix(const LogSource& source, std::size_t pod_number) {
  const std::string text = printable_line("[pod/" + source.pod + "/" + source.container + "]");
  // Pods get the colours in turn, so that the few pods of a rollout differ. Red would look like an error.
  constexpr Colour kColours[] = {Colour::kCyan, Colour::kYellow, Colour::kGreen, Colour::kBlue};
  return painted(text, kColours[pod_number % std::size(kColours)]) + " ";
}

Failure follow_pods(const Session& session, const FollowOptions& options) {
  return PodFollower(session, options).run();
}

}  // namespace coxswain::cli::streams
