#include "cli/undo_steps.h"

namespace coxswain::cli {
namespace {

int run_undelete(const GlobalOptions& global, const UndoOptions& options) {
  const Result<PastTarget> target = parse_past_target(options.target);
  if (!target.ok() || target->name.empty() || !target->at.empty())
    return fail_usage(
        "name one object, for example namespace/shop. `coxctl history --deleted` lists the deleted ones");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  InsightQuery query = query_of_target(*session, *target);
  if (options.into_recreated) query.emplace_back("intoRecreated", "true");
  return run_undo_plan(*session, "undelete", query, options);
}

}  // namespace

Command undelete_command() {
  auto o = std::make_shared<UndoOptions>();
  std::vector<Argument> arguments = undo_arguments(*o, "TYPE/NAME");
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
