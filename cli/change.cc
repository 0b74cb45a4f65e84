#include "cli/change.h"

#include <algorithm>

#include "cli/apply_patch.h"
#include "cli/change_cause.h"
#include "cli/terminal.h"
#include "libs/api/patch/difference.h"
#include "libs/api/patch/patch.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

constexpr int kEditTries = 10;

bool replaces_a_list(const json::Value& patch) {
  if (!patch.is_object()) return patch.is_array();
  return std::ranges::any_of(patch.as_object(),
                             [](const json::Member& member) { return replaces_a_list(member.second); });
}

Change::Answer patch_locally(const json::Value& object, client::PatchType type, const json::Value& body) {
  if (type == client::PatchType::kJson) return api::apply_json_patch(body, object);
  if (type == client::PatchType::kMerge) return api::apply_merge_patch(body, object);
  const std::string api_version = object.get_string("apiVersion"), kind = object.get_string("kind");
  const std::size_t slash = api_version.find('/');
  const api::schema::Resource* known = api::schema::find_kind(
      slash == std::string::npos ? "" : api_version.substr(0, slash), api_version.substr(slash + 1), kind);
  if (known == nullptr)
    return own_error("strategic merge patch is not supported for " + kind + " locally, try --type merge");
  return api::apply_strategic_merge_patch(body, object, known->type);
}

Change::Answer from_source(Change::Answer answer, const char* doing, const Item& item) {
  if (answer.ok()) return answer;
  return with_source(std::move(answer).error(), doing, item.source);
}

}  // namespace

api::ApiResult<json::Value> WriteRequest::send(client::ApiClient& api) const {
  return api.raw(method, target, json::write(body), content_type);
}

std::vector<Argument> change_arguments(ChangeOptions& options, unsigned flags) {
  if ((flags & kValidateFlag) != 0) options.validate = "strict";
  const std::pair<ChangeFlags, Argument> all[] = {
      {kDryRunFlag,
       {"--dry-run",
        &options.dry_run,
        "Change nothing. client: nothing is sent; server: the server checks the change",
        {.without_value = "client"}}},
      {kFieldManagerFlag,
       {"--field-manager",
        &options.field_manager,
        "The name that owns the changed fields",
        {.show_default = true}}},
      {kValidateFlag,
       {"--validate",
        &options.validate,
        "What an unknown field causes. strict (default): an error; warn: a warning; ignore: nothing",
        {.without_value = "strict"}}},
      {kSaveConfigFlag,
       {"--save-config", &options.save_config, "Keep the object in an annotation, for a later `apply`"}},
      {kSubresourceFlag,
       {"--subresource", &options.subresource, "Change this subresource, for example status or scale"}},
      {kResourceVersionFlag,
       {"--resource-version", &options.resource_version, "Change the object only if it has this version"}},
      {kRecordFlag,
       {"--record", &options.record, "Write this command into the annotation that `rollout history` shows"}},
  };
  std::vector<Argument> arguments;
  for (const auto& [flag, argument] : all)
    if ((flags & flag) != 0) arguments.push_back(argument);
  return arguments;
}

Result<Change> Change::make(const ChangeOptions& options, const OutputOptions& output) {
  COX_ASSIGN_OR_RETURN(Output made, Output::make(output));
  Change change(options, std::move(made));
  const std::string dry_run = to_lower(options.dry_run), validate = to_lower(options.validate);
  if (dry_run == "client" || dry_run == "true") change.dry_run_ = DryRun::kClient;
  if (dry_run == "server") change.dry_run_ = DryRun::kServer;
  if (change.dry_run_ == DryRun::kNone && dry_run != "none" && dry_run != "false") {
    return make_error(ErrorCode::kInvalidArgument,
                      "--dry-run must be client, server or none, not \"" + options.dry_run + "\"");
  }
  if (validate == "strict" || validate == "true") change.validation_ = "Strict";
  if (validate == "ignore" || validate == "false") change.validation_ = "Ignore";
  if (validate == "warn") change.validation_ = "Warn";
  if (change.validation_.empty() && !validate.empty()) {
    return make_error(ErrorCode::kInvalidArgument,
                      "--validate must be strict, warn or ignore, not \"" + options.validate + "\"");
  }
  return change;
}

std::string Change::dry_run_suffix() const {
  return dry_run_ == DryRun::kClient ? " (dry run)" : dry_run_ == DryRun::kServer ? " (server dry run)" : "";
}

std::string Change::query() const {
  return client::make_query({{"fieldManager", options_.field_manager},
                             {"fieldValidation", validation_},
                             {"dryRun", dry_run_ == DryRun::kNone ? "" : "All"}});
}

// An object that has the annotation keeps it up to date, also without --save-config.
json::Value Change::to_send(const Item& item) const {
  const bool has_annotation = item.object.find_path({"metadata", "annotations", kLastApplied}) != nullptr;
  json::Value object = item.object;
  record(object);
  return options_.save_config || has_annotation ? with_last_applied(std::move(object)) : object;
}

void Change::record(json::Value& object) const {
  if (!options_.record) return;
  member_at(object, {"metadata", "annotations"}).set(kChangeCause, own_change_cause());
}

Change::Answer Change::record_after(client::ApiClient* api, const Item& item, Answer changed) const {
  if (!options_.record || !changed.ok() || api == nullptr || dry_run_ != DryRun::kNone) return changed;
  json::Value body;
  record(body);
  Answer recorded =
      WriteRequest{"PATCH", item.path() + query(), std::move(body), "application/merge-patch+json"}.send(
          *api);
  if (!recorded.ok())
    complain("Warning: the change was made, but not recorded: " + printable_line(recorded.error().message) +
             "\n");
  return recorded.ok() && options_.subresource.empty() ? recorded : changed;
}

Change::Answer Change::create(client::ApiClient& api, const Item& item) const {
  if (dry_run_ == DryRun::kClient) return to_send(item);
  return from_source(creation_of(item).send(api), "creating", item);
}

WriteRequest Change::creation_of(const Item& item) const {
  json::Value object = to_send(item);
  if (json::Value* metadata = object.find("metadata")) metadata->erase("resourceVersion");
  return {"POST", item.kind->info().path(item.ns) + query(), std::move(object)};
}

Change::Answer Change::replace(client::ApiClient& api, const Item& item) const {
  json::Value object = to_send(item);
  if (dry_run_ == DryRun::kClient) return object;
  const std::string path = item.path(options_.subresource);
  // Some kinds cannot be replaced without a resourceVersion. If the object is missing, the PUT says so.
  if (object.get_string_path({"metadata", "resourceVersion"}).empty()) {
    if (const auto live = api.raw("GET", path); live.ok())
      member_at(object, {"metadata"})
          .set("resourceVersion", live->get_string_path({"metadata", "resourceVersion"}));
  }
  return from_source(api.raw("PUT", path + query(), json::write(object)), "replacing", item);
}

Change::Answer Change::patch(client::ApiClient* api, const Item& item, client::PatchType type,
                             const json::Value& body) const {
  if (api == nullptr && dry_run_ == DryRun::kServer)
    return own_error("cannot specify --local and --dry-run=server - did you mean --dry-run=client?");
  if (api == nullptr || dry_run_ == DryRun::kClient) {
    Answer patched = patch_locally(item.object, type, body);
    return patched.ok() ? std::move(patched) : own_error(patched.error().message);
  }
  return patch_of(item, type, body).send(*api);
}

WriteRequest Change::patch_of(const Item& item, client::PatchType type, json::Value body) const {
  const std::string format = type == client::PatchType::kJson    ? "json"
                             : type == client::PatchType::kMerge ? "merge"
                                                                 : "strategic-merge";
  return {"PATCH", item.path(options_.subresource) + query(), std::move(body),
          "application/" + format + "-patch+json"};
}

int Change::report(Answer answer, const std::string& operation) {
  if (!answer.ok()) return fail(answer.error());
  const Result<void> printed = output_.print(*std::move(answer), operation + dry_run_suffix());
  return printed.ok() ? 0 : fail(printed.error());
}

int Change::edit(client::ApiClient* api, Item item, const Edit& edit) {
  json::Value earlier;
  for (int tries = 1;; ++tries) {
    if (!item.object.is_object()) return fail(own_error("the server has not sent " + item.label()));
    Item edited = item;
    record(edited.object);  // first, so that `annotate` can set a cause of its own
    const Result<std::string> operation = edit(edited);
    if (!operation.ok()) return fail(operation.error());
    json::Value body = api::merge_patch_between(item.object, edited.object);
    std::string version = options_.resource_version;
    if (body.as_object().empty() && version.empty()) return report(std::move(item.object), *operation);
    // A node could prevent its taint by changing its status all the time. So the last try has no precondition
    // if the conflicts were about other fields.
    const bool is_same = std::exchange(earlier, body) == body;
    const bool may_repeat = version.empty() && replaces_a_list(body) && !(tries == kEditTries && is_same);
    if (may_repeat) version = item.object.get_string_path({"metadata", "resourceVersion"});
    if (!version.empty()) member_at(body, {"metadata"}).set("resourceVersion", version);
    Answer answer = patch(api, item, client::PatchType::kMerge, body);
    if (answer.ok() || !client::is_conflict(answer.error()) || !may_repeat || tries == kEditTries)
      return report(std::move(answer), *operation);
    answer = api->raw("GET", item.path(options_.subresource));
    if (!answer.ok()) return fail(answer.error());
    item.object = *std::move(answer);
  }
}

int edit_objects(const GlobalOptions& global, Selection selection, const ChangeOptions& options,
                 const OutputOptions& output, const Change::Edit& edit) {
  Result<Change> change = Change::make(options, output);
  if (!change.ok()) return fail(change.error());
  selection.subresource = options.subresource;
  std::optional<Selected> selected = select_objects(global, selection);
  if (!selected) return 1;
  if (!options.resource_version.empty() && !selected->is_single)
    return fail_usage("--resource-version may only be used with a single resource");
  int code = selected->code;
  for (Item& item : selected->items) code |= change->edit(selected->api.get(), std::move(item), edit);
  return code;
}

json::Value& member_at(json::Value& document, std::initializer_list<std::string_view> path) {
  json::Value* at = &document;
  if (!at->is_object()) *at = json::Value::object();
  for (const std::string_view name : path) {
    at = &(*at)[name];
    if (!at->is_object()) *at = json::Value::object();
  }
  return *at;
}

}  // namespace coxswain::cli
