#include <cstdio>
#include <mutex>
#include <thread>

#include "cli/command.h"
#include "cli/discovery.h"
#include "cli/log_sources.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/strings.h"
#include "libs/http/async_client.h"

namespace coxswain::cli {
namespace {

struct LogsOptions {
  std::vector<std::string> target;  // POD or TYPE/NAME, and the container if it is named there
  std::string label_selector;
  std::string container;
  bool all_containers = false;
  bool prefix = false;
  bool follow = false;
  bool previous = false;
  bool timestamps = false;
  std::int64_t tail = -1;
  std::string since;
};

// Each followed log keeps a connection open. kubectl has the same limit.
constexpr std::size_t kMostFollowed = 5;

// The log of one container.
struct Source {
  std::string pod;
  std::string container;
  std::string target;  // the path and the query of the request
};

Result<std::string> query_of(const LogsOptions& options) {
  std::int64_t tail = options.tail;
  if (tail < 0 && !options.label_selector.empty()) tail = 10;  // as in kubectl
  std::string since;
  if (!options.since.empty()) {
    const auto ms = parse_duration_ms(options.since);
    if (!ms || *ms <= 0)
      return make_error(ErrorCode::kInvalidArgument, "--since must be a duration such as 30s, 5m or 2h");
    since = std::to_string((*ms + 999) / 1000);
  }
  return client::make_query({{"follow", options.follow ? "true" : ""},
                             {"previous", options.previous ? "true" : ""},
                             {"timestamps", options.timestamps ? "true" : ""},
                             {"tailLines", tail >= 0 ? std::to_string(tail) : ""},
                             {"sinceSeconds", since}});
}

// The functions find_pods... add what they find to `pods`. They print errors and return the exit code.
int find_pods_by_labels(Session& session, const std::string& selector, std::vector<json::Value>& pods) {
  client::ListOptions list;
  list.label_selector = selector;
  const auto listed = session.api->for_each(client::kPods, session.ns, list,
                                            [&](json::Value pod) { pods.push_back(std::move(pod)); });
  return listed.ok() ? 0 : fail(listed.error());
}

// Finds one pod of `deployment/web`, `service/web` and so on.
int find_pod_of_workload(Session& session, const std::string& name, std::vector<json::Value>& pods) {
  const auto discovery = Discovery::load(*session.api);
  if (!discovery.ok()) return fail(discovery.error());
  const auto targets = parse_targets(*discovery, session.ns, {name});
  if (!targets.ok()) return fail(targets.error());
  const ObjectReference& workload = targets->front();
  auto object = session.api->get_json(workload.kind->info(), workload.ns, workload.name);
  if (!object.ok()) return fail(object.error());
  if (workload.kind->group.empty() && workload.kind->kind == "Pod") {
    pods.push_back(*std::move(object));
    return 0;
  }
  const auto selector = pod_selector_of(*object);
  if (!selector.ok()) return fail(selector.error());
  std::vector<json::Value> candidates;
  if (const int code = find_pods_by_labels(session, *selector, candidates); code != 0) return code;
  const json::Value* best = best_pod(candidates);
  if (best == nullptr) return fail(make_error(ErrorCode::kNotFound, name + " has no pods yet"));
  if (candidates.size() > 1) {
    complain("Found " + std::to_string(candidates.size()) + " pods, using pod/" +
             best->get_string_path({"metadata", "name"}) + "\n");
  }
  pods.push_back(*best);
  return 0;
}

int find_pods(Session& session, const LogsOptions& options, std::vector<json::Value>& pods) {
  if (!options.label_selector.empty()) return find_pods_by_labels(session, options.label_selector, pods);
  const std::string& target = options.target[0];
  if (target.find('/') != std::string::npos) return find_pod_of_workload(session, target, pods);
  auto pod = session.api->get_json(client::kPods, session.ns, target);
  if (!pod.ok()) return fail(pod.error());
  pods.push_back(*std::move(pod));
  return 0;
}

// Prints the log of one container. It prints whole lines if they get a prefix or if other logs are printed at
// the same time. Otherwise it copies the bytes as they arrive.
int copy_log(Session& session, const Source& source, const std::string& prefix, bool by_line,
             std::mutex& printing) {
  std::string pending;
  const auto put_line = [&](std::string_view line) {
    std::lock_guard lock(printing);
    put(prefix);
    put(line);
    put("\n");
    std::fflush(stdout);
  };
  const auto take = [&](std::string_view data) {
    if (!by_line) {
      put(data);
      std::fflush(stdout);
      return true;
    }
    pending += data;
    std::size_t begin = 0;
    for (std::size_t end; (end = pending.find('\n', begin)) != std::string::npos; begin = end + 1)
      put_line(std::string_view(pending).substr(begin, end - begin));
    pending.erase(0, begin);
    return true;
  };
  http::ClientRequest request;
  request.target = source.target;
  request.headers.emplace_back("Accept", "*/*");
  request.timeout_ms = 0;
  const auto done = session.api->transport()->stream(
      request, [](int, const http::Headers&) {}, take);
  if (!pending.empty()) put_line(pending);
  std::lock_guard lock(printing);
  if (!done.ok()) return fail(done.error());
  return done->status >= 200 && done->status < 300 ? 0 : fail(status_of(*done));
}

int copy_logs(Session& session, const std::vector<Source>& sources, const LogsOptions& options) {
  std::mutex printing;
  const auto copy = [&](const Source& source) {
    const std::string prefix = options.prefix ? "[pod/" + source.pod + "/" + source.container + "] " : "";
    return copy_log(session, source, prefix, options.prefix || sources.size() > 1, printing);
  };
  if (!options.follow || sources.size() < 2) {
    int code = 0;
    for (const Source& source : sources) code |= copy(source);
    return code;
  }
  std::vector<int> codes(sources.size());
  {
    std::vector<std::jthread> following;
    for (std::size_t i = 0; i < sources.size(); ++i)
      following.emplace_back([&, i] { codes[i] = copy(sources[i]); });
  }
  int code = 0;
  for (const int one : codes) code |= one;
  return code;
}

int run_logs(const GlobalOptions& global, const LogsOptions& options) {
  if (options.target.empty() == options.label_selector.empty())
    return fail_usage("name one pod or TYPE/NAME, or use -l SELECTOR");
  if (options.target.size() > 2 || (options.target.size() == 2 && !options.container.empty()))
    return fail_usage("name one pod or TYPE/NAME, and at most one container");
  const std::string container = options.target.size() == 2 ? options.target[1] : options.container;
  if (options.all_containers && !container.empty())
    return fail_usage("--all-containers cannot be combined with the name of a container");
  const auto query = query_of(options);
  if (!query.ok()) return fail_usage(query.error().message);
  auto session = connect(global);
  if (!session.ok()) return fail(session.error());
  std::vector<json::Value> pods;
  if (const int code = find_pods(*session, options, pods); code != 0) return code;
  if (pods.empty()) complain("No resources found in " + session->ns + " namespace.\n");
  std::vector<Source> sources;
  for (const json::Value& pod : pods) {
    const std::string name = pod.get_string_path({"metadata", "name"});
    const auto choice = choose_containers(pod, container, options.all_containers);
    if (!choice.ok()) return fail(choice.error());
    complain(choice->notice);
    for (const std::string& one : choice->names) {
      const std::string path = client::kPods.path(session->ns, name, "log") + *query;
      sources.push_back({name, one, path + (query->empty() ? "?" : "&") + "container=" + url_encode(one)});
    }
  }
  if (options.follow && sources.size() > kMostFollowed) {
    return fail_usage("-f can follow " + std::to_string(kMostFollowed) +
                      " containers at once, but this command selects " + std::to_string(sources.size()) +
                      ": choose a narrower selector");
  }
  return copy_logs(*session, sources, options);
}

}  // namespace

Command logs_command() {
  auto o = std::make_shared<LogsOptions>();
  return {
      .name = "logs",
      .summary = "Show the logs of containers",
      .examples =
          "Examples:\n"
          "  coxctl logs web-abc12 -f\n"
          "  coxctl logs deployment/web --tail=20\n"
          "  coxctl logs -l app=web --all-containers --prefix",
      .arguments = {{"target",
                     &o->target,
                     "POD or TYPE/NAME, and the name of a container if there are several",
                     {.offer = Offer::kPods}},
                    {"-l,--selector", &o->label_selector, "Show the logs of all pods with these labels"},
                    {"-c,--container", &o->container, "Container (default: the pod's first)"},
                    {"--all-containers", &o->all_containers, "Show the logs of all containers of the pod"},
                    {"--prefix", &o->prefix, "Put the names of the pod and the container before each line"},
                    {"-f,--follow", &o->follow, "Keep running and show new lines"},
                    {"-p,--previous", &o->previous,
                     "Show the log from before the last restart of the container"},
                    {"--timestamps", &o->timestamps, "Put the time before each line"},
                    {"--tail", &o->tail, "Show only the last N lines (default: all lines; with -l, 10)"},
                    {"--since", &o->since, "Show only lines that are newer than this: 30s, 5m, 2h"}},
      .run = [o](const GlobalOptions& global) { return run_logs(global, *o); },
      .kubectl_flags =
          "--all-pods --ignore-errors --insecure-skip-tls-verify-backend --limit-bytes "
          "--max-log-requests --pod-running-timeout --since-time",
  };
}

}  // namespace coxswain::cli
