#include <cstdio>
#include <limits>
#include <thread>

#include "cli/colour.h"
#include "cli/log_sources.h"
#include "cli/streams/arguments.h"
#include "cli/streams/deleted_logs.h"
#include "cli/streams/failure.h"
#include "cli/streams/log_filter.h"
#include "cli/streams/log_reader.h"
#include "cli/streams/pod_search.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

using namespace streams;

constexpr std::int64_t kTailNotGiven = std::numeric_limits<std::int64_t>::min();
constexpr std::uint64_t kMostFixedLogs = 5;  // kubectl's default

struct LogsOptions {
  std::vector<std::string> target;  // POD or TYPE/NAME, and the container if it is named there
  std::string label_selector, container, since, timeout = "20s";
  std::string prefix, follow_pods, deleted;  // "true", "false", or "" if not given
  bool all_containers = false, all_pods = false, ignore_errors = false;
  std::uint64_t most_logs = 0;
  LogQuery query = {.tail = kTailNotGiven};
};

Result<void> complete_logs_options(LogsOptions& o) {
  if (o.target.empty() == o.label_selector.empty())
    return refusal("name one pod or TYPE/NAME, or use -l SELECTOR");
  if (o.target.size() > 2 || (o.target.size() == 2 && !o.container.empty()))
    return refusal("name one pod or TYPE/NAME, and at most one container");
  if (o.target.size() == 2) o.container = o.target[1];
  if (o.all_containers && !o.container.empty())
    return refusal("--all-containers=true should not be specified with container name " + o.container);
  LogQuery& query = o.query;
  if (query.tail == kTailNotGiven) query.tail = o.label_selector.empty() ? -1 : 10;
  if (query.tail < -1) return refusal("--tail must be greater than or equal to -1");
  if (query.limit_bytes < 0) return refusal("--limit-bytes must be greater than 0");
  const auto since_ms = parse_duration_ms(o.since.empty() || o.since == "0" ? "0s" : o.since);
  if (!since_ms) return refusal("--since must be a duration such as 30s, 5m or 2h");
  query.since_seconds = (*since_ms + 999) / 1000;
  if (std::int64_t ms = 0; !query.since_time.empty() && !parse_rfc3339(query.since_time, &ms))
    return refusal("--since-time must be a time such as 2026-11-20T22:30:00Z");
  if (!query.since_time.empty() && query.since_seconds > 0)
    return refusal("at most one of `sinceTime` or `sinceSeconds` may be specified");
  if (o.follow_pods == "true" && (query.previous || query.limit_bytes > 0))
    return refusal("--follow-pods cannot be combined with --previous or --limit-bytes");
  if (o.deleted == "true" && (query.previous || o.follow_pods == "false"))
    return refusal("--deleted cannot be combined with --previous or --follow-pods=false");
  if (o.deleted == "true" && query.follow) o.follow_pods = "true";
  if (o.follow_pods == "true") query.follow = true;
  return {};
}

// Scripts expect `logs -f` to end with its containers, and people expect that of a Job.
bool follows_pods(const LogsOptions& o, const NamedObject& object) {
  if (!o.follow_pods.empty()) return o.follow_pods == "true";
  return o.query.follow && !o.query.previous && o.query.limit_bytes == 0 && stdout_is_terminal() &&
         !object.is("Pod") && object.value.get_string("kind") != "Job";
}

// Returns the name if the target is a pod, and else "".
std::string pod_in_target(const LogsOptions& o, const NamedObject& object = {}) {
  return object.is("Pod") ? object.name() : o.target.empty() ? "" : pod_named_by(o.target[0]);
}

// `object` is null if the target is a pod that need not exist.
Result<FollowOptions> options_for_pods(const Session& session, const LogsOptions& o,
                                       const NamedObject& object) {
  FollowOptions follow{.ns = session.ns,
                       .label_selector = o.label_selector,
                       .container = o.container,
                       .all_containers = o.all_containers,
                       .prefix = o.prefix != "false",
                       .query = o.query};
  if (o.most_logs != 0) follow.most_logs = o.most_logs;
  if (const std::string pod = pod_in_target(o, object); !pod.empty()) {
    follow.field_selector = "metadata.name=" + pod;
  } else if (o.label_selector.empty()) {
    COX_ASSIGN_OR_RETURN(follow.label_selector, pod_selector_of(object.value));
  }
  return follow;
}

// Shows the logs of deleted pods, and then follows the others if that is wanted.
Outcome<int> show_changing_pods(const Session& session, const LogsOptions& o, const NamedObject& object) {
  COX_ASSIGN_OR_RETURN(const FollowOptions follow, options_for_pods(session, o, object));
  DeletedPods deleted{.name = pod_in_target(o, object),
                      .since = o.query.since_seconds > 0 ? o.since : o.query.since_time};
  FollowOptions gone = follow;
  if (o.deleted == "true") {
    if (o.prefix.empty() && !deleted.name.empty() && !o.query.follow) gone.prefix = false;
    COX_ASSIGN_OR_RETURN(const int code, print_deleted_logs(session, deleted, gone));
    if (!o.query.follow) return code;
  } else if (o.deleted.empty() && stdout_is_terminal()) {
    constexpr std::int64_t kLines = 10, kPods = 5;
    gone.query.tail = gone.query.tail < 0 ? kLines : std::min(gone.query.tail, kLines);
    deleted = {deleted.name, deleted.since.empty() ? "1h" : deleted.since, kPods, true};
    static_cast<void>(print_deleted_logs(session, deleted, gone));  // another Kubernetes has no such logs
  }
  return follow_pods(session, follow);
}

// Returns null for a selector, and for a pod that may be gone.
Outcome<NamedObject> object_of_target(const Session& session, const LogsOptions& o) {
  const std::string pod = pod_in_target(o);
  if (o.target.empty() || (o.deleted == "true" && !pod.empty())) return NamedObject();
  Outcome<NamedObject> object = get_named(session, o.target[0]);
  if (object.ok() || object.error().code != ErrorCode::kNotFound) return object;
  if (o.deleted == "true")
    complain(
        "To see the pods of a deleted workload, select them by their labels, as in `-l job-name=NAME`.\n");
  else if (stdout_is_terminal() && !pod.empty() && was_deleted(session, pod))
    complain("The pod was deleted. Add --deleted to see its last lines.\n");
  return object;
}

Outcome<std::vector<json::Value>> pods_with_logs(const Session& session, const LogsOptions& o,
                                                 const NamedObject& object) {
  COX_ASSIGN_OR_RETURN(const std::int64_t timeout_ms, parse_pod_timeout(o.timeout));
  std::vector<json::Value> pods;
  if (!o.label_selector.empty()) {
    COX_RETURN_IF_ERROR(
        or_error(session.api->for_each(client::kPods, session.ns, {.label_selector = o.label_selector},
                                       [&](json::Value pod) { pods.push_back(std::move(pod)); })));
    if (pods.empty()) complain("No resources found in " + session.ns + " namespace.\n");
    return pods;
  }
  COX_ASSIGN_OR_RETURN(pods, pods_of(session, object, timeout_ms));
  if (pods.size() > 1 && !o.all_pods) {
    complain("Found " + std::to_string(pods.size()) + " pods, using pod/" +
             pods[0].get_string_path({"metadata", "name"}) + "\n");
    pods.resize(1);
  }
  return pods;
}

struct PrintedLog {
  LogSource source;
  std::string prefix;
  json::Value waiting_pod;  // null unless the container has not started yet
};

// Prints whole lines if they get a prefix or if there are several logs. Otherwise it copies the bytes.
int print_log(const Session& session, const LogsOptions& o, const PrintedLog& log, bool is_alone) {
  LogLines lines;
  LogFilter filter;
  const LogLines::OnLine on_line = [&](std::string_view line) { print_log_line(log.prefix, line); };
  const auto take = [&](std::string_view bytes) {
    if (!is_alone || !log.prefix.empty())
      lines.feed(bytes, on_line);
    else if (stdout_is_terminal())
      put(filter.feed(bytes));
    else
      put(bytes);
    return std::fflush(stdout) == 0;
  };
  // If the container does not start in time, the server says why it has no log.
  if (o.query.follow && !log.waiting_pod.is_null())
    static_cast<void>(wait_for_start(session, log.waiting_pod, log.source.container, false,
                                     parse_pod_timeout(o.timeout).value_or(1)));
  const Outcome<void> outcome = read_log(session, log.source, o.query, take);
  lines.finish(on_line);
  put(filter.finish());
  if (outcome.ok()) return 0;
  report(outcome.error());
  return o.ignore_errors ? 0 : 1;
}

int print_logs(const Session& session, const LogsOptions& o, const std::vector<PrintedLog>& logs) {
  std::vector<int> codes(logs.size());
  std::vector<std::jthread> readers;
  for (std::size_t i = 0; i < logs.size(); ++i) {
    const auto print = [&, i] { codes[i] = print_log(session, o, logs[i], logs.size() == 1); };
    if (o.query.follow)
      readers.emplace_back(print);
    else
      print();
  }
  readers.clear();
  return std::ranges::count(codes, 1) > 0 ? 1 : 0;
}

Outcome<int> run_logs(const GlobalOptions& global, LogsOptions o) {
  COX_RETURN_IF_ERROR(complete_logs_options(o));
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  COX_ASSIGN_OR_RETURN(const NamedObject object, object_of_target(session, o));
  if (o.deleted == "true" || follows_pods(o, object)) return show_changing_pods(session, o, object);
  COX_ASSIGN_OR_RETURN(const auto pods, pods_with_logs(session, o, object));
  std::vector<PrintedLog> logs;
  for (std::size_t i = 0; i < pods.size(); ++i) {
    COX_ASSIGN_OR_RETURN(const ContainerChoice choice,
                         choose_containers(pods[i], o.container, o.all_containers));
    if (!o.all_pods) complain(choice.notice);
    for (const std::string& container : choice.names) {
      PrintedLog& log = logs.emplace_back();
      log.source = {session.ns, pods[i].get_string_path({"metadata", "name"}), container};
      if (o.prefix == "true" || o.all_pods) log.prefix = log_prefix(log.source, i);
      if (pods[i].get_string_path({"status", "phase"}) == "Pending") log.waiting_pod = pods[i];
    }
  }
  if (const std::uint64_t most = o.most_logs == 0 ? kMostFixedLogs : o.most_logs;
      o.query.follow && logs.size() > most) {
    return refusal("you are attempting to follow " + std::to_string(logs.size()) +
                   " log streams, but maximum allowed concurrency is " + std::to_string(most) +
                   ", use --max-log-requests to increase the limit");
  }
  return print_logs(session, o, logs);
}

}  // namespace

Command logs_command() {
  auto o = std::make_shared<LogsOptions>();
  LogQuery& q = o->query;
  const Rules yes_or_no = {.one_of = {"true", "false"}, .without_value = "true"};
  return {
      .name = "logs",
      .summary = "Show the logs of containers",
      .examples =
          "Examples:\n"
          "  coxctl logs web-abc12 --tail=20\n"
          "  coxctl logs deployment/web -f\n"
          "  coxctl logs deployment/web --deleted\n"
          "  coxctl logs -l app=web --all-containers --follow-pods | grep ERROR",
      .arguments =
          {{"target",
            &o->target,
            "POD or TYPE/NAME, and the name of a container if there are several",
            {.offer = Offer::kPods}},
           {"-l,--selector", &o->label_selector, "Show the logs of all pods with these labels"},
           container_argument(o->container),
           {"--all-containers", &o->all_containers, "Show the logs of all containers of the pod"},
           {"--all-pods", &o->all_pods, "Show the logs of all pods of TYPE/NAME, with --prefix"},
           {"--prefix", &o->prefix, "Put the names of the pod and the container before each line", yes_or_no},
           {"-f,--follow", &q.follow, "Keep running and show new lines"},
           {"--follow-pods", &o->follow_pods,
            "Follow all pods, also new ones and restarted containers (default: with -f on a terminal, unless "
            "the target is a pod or a Job)",
            yes_or_no},
           {"--deleted", &o->deleted,
            "Show the logs of the pods that were deleted within a day (default: with --follow-pods on a "
            "terminal, 10 lines of each of the last 5 pods of the past hour)",
            yes_or_no},
           {"-p,--previous", &q.previous, "Show the log from before the last restart of the container"},
           {"--timestamps", &q.timestamps, "Put the time before each line"},
           {"--tail", &q.tail, "Show only the last N lines (default: all lines; with -l, 10)"},
           {"--since", &o->since, "Show only lines that are newer than this: 30s, 5m, 2h"},
           {"--since-time", &q.since_time, "Show only lines from this time on: 2026-11-20T22:30:00Z"},
           {"--limit-bytes", &q.limit_bytes, "Show at most N bytes of each log"},
           {"--ignore-errors", &o->ignore_errors, "Exit with 0 even if a log cannot be read"},
           {"--max-log-requests",
            &o->most_logs,
            "Follow at most N logs at once (default: 5; with --follow-pods, 50)",
            {.positive = true}},
           {"--insecure-skip-tls-verify-backend", &q.skip_backend_check,
            "Ask the api-server not to verify the kubelet's certificate"},
           pod_timeout_argument(o->timeout),
           colour_argument()},
      .run = [o](const GlobalOptions& global) {
        const Outcome<int> code = run_logs(global, *o);
        return code.ok() ? *code : report(code.error());
      }};
}

}  // namespace coxswain::cli
