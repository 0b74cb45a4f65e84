// The subcommands of `apply` that work on the annotation last-applied-configuration.
#include "cli/apply/commands.h"
#include "cli/colour.h"
#include "cli/editing.h"
#include "cli/json_text.h"
#include "cli/terminal.h"
#include "libs/api/yaml/yaml.h"

namespace coxswain::cli {
namespace {

struct LastAppliedOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-client-side-apply"};
  OutputOptions output;
  std::string format = "yaml";
  bool create_annotation = false;
  EditOptions edit;
};

int fail_without_annotation(const Item& item) {
  return fail_usage("no last-applied-configuration annotation found on resource: " + item.name +
                    "; `coxctl apply set-last-applied --create-annotation` makes one");
}

Change::Answer write_last_applied(const Change& change, client::ApiClient& api, const Item& live,
                                  const json::Value& applied) {
  json::Value patch;
  member_at(patch, {"metadata", "annotations"}).set(kLastApplied, compact_json(applied) + "\n");
  return change.patch(&api, live, client::PatchType::kMerge, patch);
}

int view_last_applied(const GlobalOptions& global, const LastAppliedOptions& options) {
  const auto selected = select_objects(global, options.selection);
  if (!selected || selected->code != 0) return 1;
  std::string text;
  for (const Item& item : selected->items) {
    const json::Value applied = last_applied_of(item.object);
    if (applied.is_null()) return fail_without_annotation(item);
    text += options.format == "json" ? json::write_pretty(applied) + "\n" : yaml::write(applied, true);
  }
  put(stdout_is_terminal() ? printable(text) : text);
  return 0;
}

int set_last_applied(const GlobalOptions& global, const LastAppliedOptions& options) {
  Result<Change> change = Change::make(options.change, options.output);
  if (!change.ok()) return fail(change.error());
  if (!options.selection.has_files()) return fail_usage("name the file with the configuration: -f FILE");
  auto selected = select_objects(global, options.selection, Want::kAsGiven);
  if (!selected || selected->code != 0) return 1;
  std::vector<std::pair<Item, json::Value>> changed;
  for (Item& item : selected->items) {
    const Change::Answer live = selected->api->raw("GET", item.path());
    if (!live.ok()) return fail(live.error());
    const json::Value applied = last_applied_of(*live);
    if (applied.is_null() && !options.create_annotation) return fail_without_annotation(item);
    if (applied == item.object)
      say("set-last-applied " + item.name + ": no changes required.\n");
    else
      changed.emplace_back(Item{item, *live, ""}, item.object);
  }
  int code = 0;
  for (const auto& [live, applied] : changed)
    code |= change->report(write_last_applied(*change, *selected->api, live, applied), "configured");
  return code;
}

int edit_last_applied(const GlobalOptions& global, LastAppliedOptions& options) {
  Result<Change> change = Change::make(options.change, options.output);
  if (!change.ok()) return fail(change.error());
  const auto selected = select_objects(global, options.selection);
  if (!selected || selected->code != 0) return 1;
  std::vector<json::Value> objects;
  for (const Item& item : selected->items) {
    objects.push_back(last_applied_of(item.object));
    if (objects.back().is_null()) return fail_without_annotation(item);
  }
  const SaveEdit save = [&](std::size_t i, const json::Value& before,
                            json::Value after) -> api::ApiResult<void> {
    if (before != after) {
      change->record(after);
      COX_RETURN_IF_ERROR(write_last_applied(*change, *selected->api, selected->items[i], after));
    }
    change->report(after, before == after ? "skipped" : "edited");
    return {};
  };
  options.edit.format = options.output.format;
  return report_edit(edit_until_saved(std::move(objects), save, options.edit, terminal_dialog(options.edit)));
}

}  // namespace

std::vector<Command> last_applied_commands() {
  auto view = std::make_shared<LastAppliedOptions>(), set = std::make_shared<LastAppliedOptions>(),
       edit = std::make_shared<LastAppliedOptions>();
  return {{.name = "edit-last-applied",
           .summary = "Edit the configuration that was last applied, without changing the object",
           .arguments =
               joined({selection_arguments(edit->selection, kByName | kByFile), edit_arguments(edit->edit),
                       change_arguments(edit->change, kFieldManagerFlag | kValidateFlag | kRecordFlag),
                       output_arguments(edit->output)}),
           .run = [edit](const GlobalOptions& global) { return edit_last_applied(global, *edit); }},
          {.name = "set-last-applied",
           .summary = "Record a file as the configuration that was last applied, without changing the object",
           .arguments = joined({selection_arguments(set->selection, kByFile),
                                {{"--create-annotation", &set->create_annotation,
                                  "Also for objects that were never applied"}},
                                change_arguments(set->change, kDryRunFlag),
                                output_arguments(set->output)}),
           .run = [set](const GlobalOptions& global) { return set_last_applied(global, *set); }},
          {.name = "view-last-applied",
           .summary = "Show the configuration that was last applied",
           .arguments = joined({selection_arguments(view->selection, kByName | kByFile | kByLabel | kByAll),
                                {{"-o,--output",
                                  &view->format,
                                  "Output format",
                                  {.show_default = true, .one_of = {"yaml", "json"}}}}}),
           .run = [view](const GlobalOptions& global) { return view_last_applied(global, *view); }}};
}

}  // namespace coxswain::cli
