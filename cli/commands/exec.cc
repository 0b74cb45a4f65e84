#include "cli/selection.h"
#include "cli/streams/arguments.h"
#include "cli/streams/failure.h"
#include "cli/streams/pod_search.h"

namespace coxswain::cli {
namespace {

using namespace streams;

struct ExecOptions {
  std::vector<std::string> target, files, command;
  ShellOptions shell;
  std::string timeout = "1m";
};

Outcome<int> run_exec(const GlobalOptions& global, const ExecOptions& options) {
  if (options.target.empty() && options.files.empty())
    return refusal("pod, type/name or --filename must be specified");
  if (options.command.empty() && options.target.size() + options.files.size() > 1)
    return refusal("put -- before the command: coxctl exec POD -- COMMAND");
  if (options.command.empty()) return refusal("you must specify at least one command for the container");
  COX_ASSIGN_OR_RETURN(const std::int64_t timeout_ms, parse_pod_timeout(options.timeout));
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  COX_ASSIGN_OR_RETURN(const auto objects, get_all_named(session, options.target, options.files));
  if (objects.size() != 1) return refusal("cannot exec into multiple objects at a time");
  COX_ASSIGN_OR_RETURN(const auto pods, pods_of(session, objects.front(), timeout_ms));
  return exec_in_pod(session, pods.front(), options.command, options.shell);
}

}  // namespace

Command exec_command() {
  auto o = std::make_shared<ExecOptions>();
  return {.name = "exec",
          .summary = "Run a command in a container",
          .examples =
              "Examples:\n"
              "  coxctl exec web-abc12 -- ls /data\n"
              "  coxctl exec -it deployment/web -c app -- sh",
          .arguments = joined({{{"target", &o->target, "POD or TYPE/NAME", {.offer = Offer::kPods}},
                                {"--", &o->command, "The command and its arguments"},
                                container_argument(o->shell.container),
                                {"-f,--filename",
                                 &o->files,
                                 "A file that names the pod or workload",
                                 {.one_value = true, .offer = Offer::kFiles}},
                                pod_timeout_argument(o->timeout)},
                               shell_arguments(o->shell)}),
          .run = [o](const GlobalOptions& global) { return report(run_exec(global, *o)); }};
}

}  // namespace coxswain::cli
