// The modes and subcommands of `apply`, and the part of `diff` that reads files. Each returns the exit code.
#pragma once

#include "cli/apply/applier.h"

namespace coxswain::cli {

// Checks all objects, writes them and prunes: in one transaction, or in steps that it takes back after an
// error.
int apply_as_set(Applier& applier, Change& change);

// Reports what the apply would do, also to the pods of its workloads.
int show_what_if(Applier& applier);

struct FileDiffOptions {
  ApplyOptions apply{.is_diff = true};
  bool show_managed_fields = false;
  bool show_secrets = false;
  std::int64_t concurrency = 1;
};
std::vector<Argument> file_diff_arguments(FileDiffOptions& options);
// Returns 0 without differences, 1 with differences, and 2 after an error.
int diff_files(const GlobalOptions& global, FileDiffOptions& options);

// view-last-applied, set-last-applied and edit-last-applied.
std::vector<Command> last_applied_commands();

// Prints the objects as `apply -o yaml` does: several are a List.
int print_applied(Output& output, std::vector<json::Value> objects);

}  // namespace coxswain::cli
