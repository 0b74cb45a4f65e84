// Shows a plan of /insight/v1/undo or /insight/v1/undelete, and carries it out with ordinary requests.
#pragma once

#include "cli/command.h"
#include "cli/past_versions.h"

namespace coxswain::cli {

struct UndoOptions {
  std::vector<std::string> target;
  std::string output;
  bool dry_run = false, yes = false, partial = false, into_recreated = false, deletes_created = false;
};

// `target` describes the positional argument.
std::vector<Argument> undo_arguments(UndoOptions& options, std::string target);

// Returns the exit code.
int run_undo_plan(const Session& session, std::string_view endpoint, const InsightQuery& query,
                  const UndoOptions& options);

struct Proposal {
  json::Array plans;                  // in the order of their execution
  std::vector<std::string> problems;  // why objects have no plan
  json::Array later;                  // the deleted objects that can be planned only after these plans
};

// Shows the plans, asks the user, and carries them out. Returns the exit code.
int offer_plans(const Session& session, const Proposal& proposal, const UndoOptions& options);

// "deployment.apps/web -n shop", for the `object` of a plan, a step or a note.
std::string label_in_plan(const json::Value& part);
InsightQuery query_of_reference(const json::Value& object);
// Selects the changes from the revision `first` to `last`.
void add_revisions(InsightQuery& query, std::int64_t first, std::int64_t last);

}  // namespace coxswain::cli
