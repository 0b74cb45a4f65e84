#include <algorithm>
#include <cstdio>

#include "cli/deletion_preview.h"
#include "cli/raw_request.h"
#include "cli/removal.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

struct DeleteCommandOptions {
  Selection selection;
  ChangeOptions change;
  RemovalOptions removal;
  std::string output;
  std::string raw;
  bool now = false;
  bool interactive = false;
  bool preview = false;
  bool yes = false;
};

bool user_confirms_deletion(const std::vector<Item>& items) {
  say("You are about to delete the following " + std::to_string(items.size()) + " resource(s):\n");
  for (const Item& item : items) say(item.label() + "\n");
  say("Do you want to continue? (y/N): ");
  std::fflush(stdout);
  char answer[16] = "";
  return std::fgets(answer, sizeof answer, stdin) != nullptr && iequals(trim(answer), "y");
}

int delete_raw(const GlobalOptions& global, const DeleteCommandOptions& options, const Change& change) {
  const Selection& selection = options.selection;
  const RemovalOptions& removal = options.removal;
  if (!selection.words.empty() || selection.has_selector() || selection.all || options.interactive ||
      options.preview || !options.output.empty() || change.dry_run() != DryRun::kNone || removal.force ||
      removal.grace_period >= 0 || removal.cascade != "background")
    return fail_usage("--raw sends the request as it is: it can only be combined with -f FILE, for the body");
  return send_raw_request(global, "DELETE", options.raw, selection.files);
}

int run_delete(const GlobalOptions& global, DeleteCommandOptions& options) {
  RemovalOptions& removal = options.removal;
  if (options.now && removal.grace_period >= 0)
    return fail_usage("--now cannot be combined with --grace-period");
  if (options.now) removal.grace_period = 1;
  removal.names_only = options.output == "name";
  removal.ignore_not_found |= options.selection.all || options.selection.has_selector();
  const Result<Change> change = Change::make(options.change);
  if (!change.ok()) return fail(change.error());
  if (!options.raw.empty()) return delete_raw(global, options, *change);
  const Result<json::Value> body = delete_options_of(removal, change->dry_run());
  if (!body.ok()) return fail(body.error());
  if (options.preview && (!options.output.empty() || change->dry_run() != DryRun::kNone))
    return fail_usage("--preview deletes nothing: leave out --output and --dry-run");
  const auto selected = select_objects(global, options.selection, Want::kAsGiven);
  if (!selected) return 1;
  if (selected->items.empty()) {
    if (selected->code == 0) say("No resources found\n");
    return selected->code;
  }
  const std::string propagation = body->get_string("propagationPolicy");
  if (options.preview) return preview_deletion(*selected, selected->items, propagation) | selected->code;
  if (!options.yes && change->dry_run() == DryRun::kNone &&
      !user_accepts_cascade(*selected, selected->items, propagation)) {
    complain("Nothing was deleted.\n");
    return 1;
  }
  if (removal.force) {
    complain(
        "Warning: Immediate deletion does not wait for confirmation that the running resource has been "
        "terminated. The resource may continue to run on the cluster indefinitely.\n");
  }
  if (selected->ns_is_given && !global.all_namespaces &&
      std::ranges::any_of(selected->items, [](const Item& item) { return !item.kind->namespaced; }))
    complain("Warning: deleting cluster-scoped resources, not scoped to the provided namespace\n");
  if (options.interactive && !options.yes && !user_confirms_deletion(selected->items)) {
    say("deletion is cancelled\n");
    return selected->code;
  }
  return remove_items(*selected->api, selected->items, removal, *change) | selected->code;
}

}  // namespace

Command delete_command() {
  auto o = std::make_shared<DeleteCommandOptions>();
  return {
      .name = "delete",
      .summary = "Delete objects by name, selector or file",
      .examples =
          "Examples:\n  coxctl delete pod web-abc12\n  coxctl delete -f app.yaml\n  coxctl delete pods -l "
          "app=web\n  coxctl delete namespace shop --preview",
      .arguments = joined(
          {selection_arguments(o->selection, kByName | kByFile | kByLabel | kByField | kByAll),
           removal_arguments(o->removal),
           change_arguments(o->change, kDryRunFlag),
           {{"--force", &o->removal.force, "Delete pods at once: their containers get no time to stop"},
            {"--now", &o->now, "Give each pod one second to stop"},
            {"--ignore-not-found", &o->removal.ignore_not_found, "Do not treat missing objects as errors"},
            {"--wait,!--no-wait", &o->removal.wait, "Wait until the objects are gone (default)"},
            {"-i,--interactive", &o->interactive, "List the objects, and ask before deleting them"},
            {"--preview", &o->preview, "Delete nothing, but show all that would be removed; needs Coxswain"},
            {"--yes", &o->yes, "Do not ask on a terminal before a large cascade or the loss of a volume"},
            {"-o,--output", &o->output, "Print only TYPE/NAME of each object", {.one_of = {"name"}}},
            {"--raw", &o->raw, "Send DELETE to this path of the server"}}}),
      .run = [o](const GlobalOptions& global) { return run_delete(global, *o); },
      .all_namespaces = true,
  };
}

}  // namespace coxswain::cli
