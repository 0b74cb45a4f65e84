#include "cli/apply/commands.h"
#include "cli/apply/plan.h"

namespace coxswain::cli {
namespace {

struct ApplyCommandOptions : ApplyOptions {
  bool all = false;
};

Result<void> check_apply_flags(const ApplyCommandOptions& o, DryRun dry_run) {
  const bool has_selector = o.selection.has_selector(), is_planned = o.what_if || !o.set.empty();
  const std::pair<bool, const char*> mistakes[] = {
      {o.server_side && dry_run == DryRun::kClient,
       "--dry-run=client does not work with --server-side; use --dry-run=server"},
      {o.server_side && (o.force || o.prune || !o.overwrite),
       "--force, --prune and --overwrite=false do not work with --server-side; --force-conflicts and --set "
       "do"},
      {o.force && (dry_run == DryRun::kServer || o.prune || is_planned),
       "--force cannot be combined with --dry-run=server, --prune, --set or --what-if"},
      {o.all && has_selector, "cannot set --all and --selector at the same time"},
      {o.all && !o.set.empty(), "a set deletes only its own members: leave out --all"},
      {o.prune && !o.all && !has_selector,
       "--prune needs a selector with -l, or --all to prune all applied objects"},
      {!o.change.subresource.empty() && (!o.server_side || is_planned),
       "--subresource needs --server-side, and cannot be combined with --set or --what-if"},
      {is_planned && dry_run == DryRun::kClient,
       "--set and --what-if need the server: leave out --dry-run=client"},
      {o.what_if && o.output.format == "name", "--what-if prints a report: use -o yaml or -o json"}};
  for (const auto& [is_made, message] : mistakes)
    if (is_made) return make_error(ErrorCode::kInvalidArgument, message);
  return {};
}

void warn_about(const Item& item, const Applied& applied) {
  if (!applied.before.is_null() &&
      applied.before.find_path({"metadata", "annotations", kLastApplied}) == nullptr)
    complain("Warning: " + item.label() +
             " was not applied before, so fields that the file lacks are not removed\n");
  if (applied.after.find_path({"metadata", "deletionTimestamp"}) != nullptr)
    complain("Warning: " + item.label() + " is being deleted\n");
}

int prune_unlisted(Applier& applier, Change& change) {
  const api::ApiResult<std::vector<Item>> items = find_pruned(applier);
  if (!items.ok()) return fail(items.error());
  for (const Item& item : *items) {
    const api::ApiResult<bool> deleted = prune_object(applier, item, "", change.dry_run());
    if (!deleted.ok()) return fail(deleted.error());
    if (*deleted && change.report(item.object, "pruned") != 0) return 1;
  }
  return change.dry_run() == DryRun::kNone ? wait_for_pruned(applier, *items) : 0;
}

int apply_each(Applier& applier, Change& change) {
  const bool prints_names = change.output().is_for_people() || applier.options.output.format == "name";
  int code = applier.code;
  std::vector<json::Value> objects;
  for (const Item& item : applier.items) {
    api::ApiResult<Applied> applied = applier.apply(item, change);
    if (!applied.ok()) {
      code = fail(applied.error());
      continue;
    }
    warn_about(item, *applied);
    if (prints_names)
      code |= change.report(std::move(applied->after), applied->operation);
    else
      objects.push_back(std::move(applied->after));
  }
  // After an error, an object may only seem to be missing from the files.
  if (code != 0 || print_applied(change.output(), std::move(objects)) != 0) return 1;
  return applier.options.prune ? prune_unlisted(applier, change) : 0;
}

int run_apply(const GlobalOptions& global, ApplyCommandOptions& options) {
  if (const Result<void> checked = complete_apply_options(options); !checked.ok())
    return fail(checked.error());
  Result<Change> change = Change::make(options.change, options.output);
  if (!change.ok()) return fail(change.error());
  if (const auto checked = check_apply_flags(options, change->dry_run()); !checked.ok())
    return fail(checked.error());
  options.removal.force = options.force && options.removal.grace_period == 0;
  const std::unique_ptr<Applier> applier = Applier::open(global, options);
  if (applier == nullptr) return 1;
  for (Item& item : applier->items) change->record(item.object);
  if (options.what_if) return show_what_if(*applier);
  return options.set.empty() ? apply_each(*applier, *change) : apply_as_set(*applier, *change);
}

}  // namespace

Command apply_command() {
  auto o = std::make_shared<ApplyCommandOptions>();
  return {
      .name = "apply",
      .summary = "Create or update objects from files",
      .examples =
          "Examples:\n"
          "  coxctl apply -f app.yaml\n"
          "  coxctl apply -f shop/ --set shop --what-if\n"
          "  coxctl apply -f shop/ --set shop\n\n"
          "--set writes and prunes all objects in one transaction: either all of it happens, or nothing.\n"
          "Only a CustomResourceDefinition that the other objects need is written before it. There is no\n"
          "transaction with another Kubernetes or an external etcd, or above 499 changes or 3 MiB. --set "
          "then\n"
          "warns, writes one object after the other, and rolls them back after an error.",
      .arguments = joined(
          {apply_arguments(*o),
           {{"--what-if", &o->what_if,
             "Write nothing: show the changes, what admission does, and where new pods would run"},
            {"--atomic",
             &o->atomic,
             "With --set: =auto uses a transaction if possible, =always fails without one, =never uses none",
             {.show_default = true, .without_value = "always"}},
            {"--all", &o->all, "With --prune: take all applied objects instead of those that match -l"},
            {"--overwrite", &o->overwrite,
             "With =false, fail instead of undoing changes made since the last apply"},
            {"--force", &o->force, "If an object cannot be changed, delete it and create it again"},
            {"--openapi-patch", &o->openapi_patch, "Accepted for scripts of kubectl; it has no effect"},
            {"--wait", &o->removal.wait, "Wait until pruned objects are gone"}},
           removal_arguments(o->removal),
           change_arguments(o->change, kDryRunFlag | kValidateFlag | kSubresourceFlag | kRecordFlag),
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_apply(global, *o); },
      .commands = last_applied_commands(),
  };
}

}  // namespace coxswain::cli
