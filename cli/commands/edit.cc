#include "cli/editing.h"
#include "cli/json_text.h"

namespace coxswain::cli {
namespace {

struct EditCommandOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-edit"};
  OutputOptions output;
  EditOptions edit;
  bool output_patch = false;
};

int run_edit(const GlobalOptions& global, EditCommandOptions& options) {
  Result<Change> change = Change::make(options.change, options.output);
  if (!change.ok()) return fail(change.error());
  options.selection.all = true;
  options.selection.subresource = options.edit.subresource = options.change.subresource;
  options.edit.save_config = options.change.save_config;
  options.edit.format = options.output.format;
  const auto selected = select_objects(global, options.selection);
  if (!selected || selected->code != 0) return 1;
  int code = 0;
  const OnEdited report = [&](const json::Value& object, const json::Value& patch) {
    if (options.output_patch && !patch.is_null()) say("Patch: " + compact_json(patch) + "\n");
    code |= change->report(object, patch.is_null() ? "skipped" : "edited");
  };
  const EditOutcome outcome = edit_items(*selected->api, selected->items, *change, options.edit,
                                         terminal_dialog(options.edit), report);
  return report_edit(outcome) | code;
}

}  // namespace

Command edit_command() {
  auto o = std::make_shared<EditCommandOptions>();
  return {
      .name = "edit",
      .summary = "Change objects in your editor",
      .examples =
          "Examples:\n  coxctl edit deployment/web\n  coxctl edit secret db --decode\n\n"
          "The editor is $KUBE_EDITOR, $EDITOR or vi. If your text is not saved, coxctl keeps it in a file.",
      .arguments = joined({selection_arguments(o->selection, kByName | kByFile),
                           {{"--decode", &o->edit.decode, "Edit the values of a Secret as text"},
                            {"--output-patch", &o->output_patch, "Print the patch that was sent"}},
                           edit_arguments(o->edit),
                           change_arguments(o->change, kFieldManagerFlag | kValidateFlag | kSaveConfigFlag |
                                                           kSubresourceFlag | kRecordFlag),
                           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_edit(global, *o); }};
}

}  // namespace coxswain::cli
