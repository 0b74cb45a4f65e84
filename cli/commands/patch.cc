#include "cli/change.h"
#include "libs/api/yaml/yaml.h"

namespace coxswain::cli {
namespace {

struct PatchOptions {
  Selection selection;
  ChangeOptions change{.field_manager = "kubectl-patch"};
  OutputOptions output;
  std::string patch;
  std::string patch_file;
  std::string type = "strategic";
};

Result<json::Value> read_patch(const PatchOptions& options) {
  if (options.patch.empty() == options.patch_file.empty())
    return make_error(ErrorCode::kInvalidArgument, "give the patch either with -p or with --patch-file");
  COX_ASSIGN_OR_RETURN(const std::string text,
                       options.patch.empty() ? read_input(options.patch_file) : options.patch);
  Result<json::Value> patch = json::parse(text);
  if (!patch.ok()) patch = yaml::parse(text);
  if (patch.ok()) return patch;
  return make_error(ErrorCode::kInvalidArgument,
                    "the patch is neither JSON nor YAML: " + patch.error().message);
}

int run_patch(const GlobalOptions& global, PatchOptions& options) {
  const Result<json::Value> body = read_patch(options);
  if (!body.ok()) return fail(body.error());
  Result<Change> change = Change::make(options.change, options.output);
  if (!change.ok()) return fail(change.error());
  const client::PatchType type = options.type == "json"    ? client::PatchType::kJson
                                 : options.type == "merge" ? client::PatchType::kMerge
                                                           : client::PatchType::kStrategicMerge;
  options.selection.subresource = options.change.subresource;
  const auto selected = select_objects(global, options.selection);
  if (!selected) return 1;
  if (selected->items.empty()) return fail_without_objects(*selected, "patch");
  int code = selected->code;
  for (const Item& item : selected->items) {
    Change::Answer answer = change->patch(selected->api.get(), item, type, *body);
    if (!answer.ok() && answer.error().code == 415 && options.type == "strategic")
      answer = own_error(item.kind->kind + " does not support a strategic merge patch: add --type=merge");
    const bool is_same = answer.ok() && *answer == item.object;
    answer = change->record_after(selected->api.get(), item, std::move(answer));
    code |= change->report(std::move(answer), is_same ? "patched (no change)" : "patched");
  }
  return code;
}

}  // namespace

Command patch_command() {
  auto o = std::make_shared<PatchOptions>();
  return {
      .name = "patch",
      .summary = "Change some fields of an object",
      .examples =
          "Examples:\n"
          "  coxctl patch deployment web -p '{\"spec\":{\"paused\":true}}'\n"
          "  coxctl patch pod web --type=json -p '[{\"op\":\"remove\",\"path\":\"/metadata/finalizers\"}]'",
      .arguments = joined(
          {selection_arguments(o->selection, kByName | kByFile | kLocalFlag),
           {{"-p,--patch", &o->patch, "The patch, as JSON or YAML"},
            {"--patch-file", &o->patch_file, "Read the patch from this file", {.offer = Offer::kFiles}},
            {"--type",
             &o->type,
             "The format of the patch",
             {.show_default = true, .one_of = {"strategic", "merge", "json"}}}},
           change_arguments(o->change, kDryRunFlag | kFieldManagerFlag | kSubresourceFlag | kRecordFlag),
           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_patch(global, *o); },
  };
}

}  // namespace coxswain::cli
