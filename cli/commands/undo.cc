#include "cli/undo_steps.h"

namespace coxswain::cli {
namespace {

int run_undo(const GlobalOptions& global, const UndoOptions& options) {
  const Result<PastTarget> target = parse_past_target(options.target);
  if (!target.ok()) return fail_usage(target.error().message);
  if (target->name.empty() && !options.target.empty())
    return fail_usage("name one object, for example deployment/web, or none for your own last change");
  const Result<Session> session = connect(global);
  if (!session.ok()) return fail(session.error());
  if (target->name.empty()) return undo_last_command(*session, options);
  return run_undo_plan(*session, "undo", query_of_target(*session, *target), options);
}

}  // namespace

Command undo_command() {
  auto o = std::make_shared<UndoOptions>();
  return {
      .name = "undo",
      .summary = "Take back your last command, or the last change of an object",
      .examples =
          "Examples:\n  coxctl undo\n  coxctl undo deployment/web\n  coxctl undo configmap/settings @2h "
          "--dry-run\n\n"
          "Without an object, it takes back your last command that has changed something, even if you ran\n"
          "that with kubectl. What the command has created is deleted.\n"
          "With @, all changes by users after that revision, age or time are taken back. The changes of\n"
          "controllers stay. An undo is a change, too, so a second one takes back the first.",
      .arguments = undo_arguments(
          *o, "TYPE/NAME and an optional @WHEN (default: all that your last command has written)"),
      .run = [o](const GlobalOptions& global) { return run_undo(global, *o); }};
}

}  // namespace coxswain::cli
