#include "cli/streams/deleted_logs.h"

#include <ranges>

#include "cli/insight.h"
#include "cli/log_sources.h"
#include "cli/past_versions.h"
#include "cli/terminal.h"
#include "libs/common/json/members.h"
#include "libs/common/json/paths.h"

namespace coxswain::cli::streams {
namespace {

// Returns the number of logs that it has printed.
int print_deleted_pod(const Session& session, const json::Value& deletion, std::size_t pod_number,
                      const FollowOptions& options, bool is_optional) {
  const json::Value& pod = json::member_or_null(deletion, "pod");
  const std::string name = pod.get_string_path({"metadata", "name"});
  const Result<ContainerChoice> choice = choose_containers(pod, options.container, options.all_containers);
  if (!choice.ok() && !is_optional) complain("warning: " + printable_line(choice.error().message) + "\n");
  if (!choice.ok()) return 0;
  LogQuery query = options.query;
  query.follow = false;
  query.deleted_uid = pod.get_string_path({"metadata", "uid"});
  query.node = pod.get_string_path({"spec", "nodeName"});
  const std::string news = printable_line("pod/" + name + " was deleted at " + time_of_change(deletion));
  int printed = 0;
  for (const std::string& container : choice->names) {
    const LogSource source{options.ns, name, container};
    const std::string prefix = options.prefix ? log_prefix(source, pod_number) : "";
    bool has_begun = false;
    const LogLines::OnLine on_line = [&](std::string_view line) {
      if (!std::exchange(has_begun, true) && printed == 0) complain(news + ". Its last lines were:\n");
      print_log_line(prefix, line);
    };
    LogLines lines;
    const Outcome<void> read = read_log(session, source, query, [&](std::string_view bytes) {
      lines.feed(bytes, on_line);
      return true;
    });
    lines.finish(on_line);
    printed += read.ok();
    if (!is_optional && !has_begun)
      complain(news + ". Its container " +
               printable_line(container + (read.ok() ? " has no such lines" : ": " + read.error().message)) +
               "\n");
  }
  return printed;
}

}  // namespace

Outcome<int> print_deleted_logs(const Session& session, const DeletedPods& pods,
                                const FollowOptions& options) {
  COX_ASSIGN_OR_RETURN(const json::Value answer,
                       or_error(ask_insight(session, "deleted-pods",
                                            {{"namespace", options.ns},
                                             {"name", pods.name},
                                             {"labelSelector", options.label_selector},
                                             {"since", pods.since},
                                             {"limit", std::to_string(pods.most)}})));
  const json::Array& deletions = json::list_at(answer, "items");
  if (!pods.is_optional && deletions.empty())
    complain("No such pod was deleted in " + options.ns + " recently.\n");
  if (!pods.is_optional && answer.get_bool("cut"))
    complain(
        "Older pods are left out. `coxctl history pods --deleted` lists them, so that you can name one.\n");
  int printed = 0;
  std::size_t pod_number = 0;
  for (const json::Value& deletion : deletions | std::views::reverse)
    printed += print_deleted_pod(session, deletion, pod_number++, options, pods.is_optional);
  std::fflush(stdout);
  return printed > 0 || deletions.empty() ? 0 : 1;
}

bool was_deleted(const Session& session, const std::string& pod) {
  const auto answer =
      ask_insight(session, "deleted-pods", {{"namespace", session.ns}, {"name", pod}, {"limit", "1"}});
  return answer.ok() && !json::list_at(*answer, "items").empty();
}

}  // namespace coxswain::cli::streams
