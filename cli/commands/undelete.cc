#include "cli/undo_steps.h"

namespace coxswain::cli {
namespace {

// Reads TYPE NAME... or TYPE/NAME... Returns nothing if the words are neither.
std::vector<PastTarget> targets_in(const std::vector<std::string>& words) {
  const bool has_one_type = !words.empty() && !words[0].contains('/');
  std::vector<PastTarget> targets;
  for (std::size_t i = has_one_type ? 1 : 0; i < words.size(); ++i) {
    const Result<PastTarget> target =
        parse_past_target(has_one_type ? std::vector{words[0], words[i]} : std::vector{words[i]});
    if (!target.ok() || target->name.empty() || !target->at.empty()) return {};
    targets.push_back(*target);
  }
  return targets;
}

int run_undelete(const GlobalOptions& global, const UndoOptions& options) {
  const std::vector<PastTarget> targets = targets_in(options.target);
  if (targets.empty())
    return fail_usage(
        "name the objects, for example namespace/shop. `coxctl history --deleted` lists the deleted ones");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  for (const PastTarget& target : targets) {
    InsightQuery query = query_of_target(*session, target);
    if (options.into_recreated) query.emplace_back("intoRecreated", "true");
    // The first failure ends the command, so that no workload comes back without its NetworkPolicy.
    if (const int code = run_undo_plan(*session, "undelete", query, options); code != 0) return code;
  }
  return 0;
}

}  // namespace

Command undelete_command() {
  auto o = std::make_shared<UndoOptions>();
  std::vector<Argument> arguments = undo_arguments(*o, "TYPE/NAME... or TYPE NAME...");
  arguments.push_back({"--into-recreated", &o->into_recreated,
                       "Allow a namespace or a definition that was created again after the deletion"});
  return {.name = "undelete",
          .summary = "Create a deleted object again, and the objects that were deleted with it",
          .examples =
              "Examples:\n  coxctl undelete deployment/web\n  coxctl undelete namespace/shop --dry-run\n\n"
              "The objects get new uids. Deleted volumes and the state of containers do not come back.",
          .arguments = std::move(arguments),
          .run = [o](const GlobalOptions& global) { return run_undelete(global, *o); }};
}

}  // namespace coxswain::cli
