#include "cli/selection.h"
#include "cli/streams/arguments.h"
#include "cli/streams/failure.h"
#include "cli/streams/pod_search.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

using namespace streams;

struct AttachOptions {
  std::vector<std::string> target;
  ShellOptions shell;
  std::string timeout = "1m";
};

Outcome<int> run_attach(const GlobalOptions& global, const AttachOptions& options) {
  if (options.target.empty() || options.target.size() > 2)
    return refusal("name one pod: POD, TYPE/NAME or TYPE NAME");
  COX_ASSIGN_OR_RETURN(const std::int64_t timeout_ms, parse_pod_timeout(options.timeout));
  COX_ASSIGN_OR_RETURN(const Session session, connect(global));
  COX_ASSIGN_OR_RETURN(const NamedObject object, get_named(session, join(options.target, "/")));
  COX_ASSIGN_OR_RETURN(const auto pods, pods_of(session, object, timeout_ms));
  return attach_to_pod(session, pods.front(), options.shell);
}

}  // namespace

Command attach_command() {
  auto o = std::make_shared<AttachOptions>();
  return {
      .name = "attach",
      .summary = "Connect to the running process of a container",
      .examples =
          "Examples:\n"
          "  coxctl attach web-abc12\n"
          "  coxctl attach -it deployment/console -c shell",
      .arguments = joined({{{"target", &o->target, "POD, TYPE/NAME or TYPE NAME", {.offer = Offer::kPods}},
                            container_argument(o->shell.container),
                            {"--detach-keys",
                             &o->shell.detach_keys,
                             "The keys that end the session and let the process run",
                             {.show_default = true}},
                            pod_timeout_argument(o->timeout)},
                           shell_arguments(o->shell)}),
      .run = [o](const GlobalOptions& global) { return report(run_attach(global, *o)); }};
}

}  // namespace coxswain::cli
