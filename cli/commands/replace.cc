#include "cli/raw_request.h"
#include "cli/removal.h"

namespace coxswain::cli {
namespace {

struct ReplaceOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-replace"};
  OutputOptions output;
  RemovalOptions removal;
  bool force = false;
  bool wait = false;
  std::string raw;
};

// Nothing is deleted unless the files could be read completely.
int delete_and_create(Selected& selected, const ReplaceOptions& options, Change& change) {
  if (selected.code != 0) return selected.code;
  RemovalOptions removal = options.removal;
  removal.ignore_not_found = true;
  removal.names_only = options.output.format == "name";
  if (removal.timeout == "0") removal.timeout = "5m";
  int code = remove_items(*selected.api, selected.items, removal, change);
  // After an error, the objects that are gone must still come back.
  for (const Item& item : selected.items)
    code |= change.report(change.create(*selected.api, item), "replaced");
  return code;
}

int run_replace(const GlobalOptions& global, const ReplaceOptions& options) {
  Result<Change> change = Change::make(options.change, options.output);
  if (!change.ok()) return fail(change.error());
  if (!options.selection.has_files()) return fail_usage("name the file with the new objects: -f FILE");
  const RemovalOptions& removal = options.removal;
  if (!options.force &&
      (removal.grace_period >= 0 || removal.timeout != "0" || removal.cascade != "background"))
    return fail_usage("--grace-period, --timeout and --cascade need --force");
  if (const auto checked = delete_options_of(removal, DryRun::kNone); !checked.ok())
    return fail(checked.error());
  const bool is_plain = change->dry_run() == DryRun::kNone && options.change.subresource.empty();
  if (options.force && !is_plain)
    return fail_usage("--force cannot be combined with --dry-run or --subresource");
  if (!options.raw.empty()) {
    if (options.force || !is_plain || !options.output.format.empty())
      return fail_usage("--raw sends the file as it is: it can only be combined with -f FILE");
    return send_raw_request(global, "PUT", options.raw, options.selection.files);
  }
  auto selected = select_objects(global, options.selection, Want::kAsGiven);
  if (!selected) return 1;
  if (options.force && selected->items.empty()) return fail_without_objects(*selected, "replace");
  if (options.force) return delete_and_create(*selected, options, *change);
  int code = selected->code;
  for (const Item& item : selected->items)
    code |= change->report(change->replace(*selected->api, item), "replaced");
  return code;
}

}  // namespace

Command replace_command() {
  auto o = std::make_shared<ReplaceOptions>();
  return {
      .name = "replace",
      .summary = "Replace objects with those in files",
      .examples = "Examples:\n  coxctl replace -f web.yaml\n  coxctl replace --force -f job.yaml",
      .arguments = joined(
          {selection_arguments(o->selection, kByFile),
           {{"--force", &o->force, "Delete the objects and create them again"},
            {"--wait", &o->wait, "As in kubectl, --force waits for the deletion with and without this flag"},
            {"--raw", &o->raw, "Send the file with PUT to this path of the server"}},
           removal_arguments(o->removal),
           change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kValidateFlag | kSaveConfigFlag |
                                           kSubresourceFlag),
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_replace(global, *o); },
  };
}

}  // namespace coxswain::cli
