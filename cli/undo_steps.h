// Shows a plan of /insight/v1/undo or /insight/v1/undelete, and carries it out with ordinary requests.
#pragma once

#include "cli/command.h"
#include "cli/past_versions.h"

namespace coxswain::cli {

struct UndoOptions {
  std::vector<std::string> target;
  std::string output;
  bool dry_run = false, yes = false, partial = false, into_recreated = false;
};

// `target` describes the positional argument.
std::vector<Argument> undo_arguments(UndoOptions& options, std::string target);

// Returns the exit code.
int run_undo_plan(const Session& session, std::string_view endpoint, const InsightQuery& query,
                  const UndoOptions& options);

// Takes back all writes of the user's last command. Returns the exit code.
int undo_last_command(const Session& session, const UndoOptions& options);

}  // namespace coxswain::cli
