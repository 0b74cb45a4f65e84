#include "cli/change.h"
#include "cli/waiting.h"

namespace coxswain::cli {
namespace {

struct ScaleOptions {
  Selection selection;
  ChangeOptions change{.subresource = "scale"};
  OutputOptions output;
  std::int64_t replicas = -1;
  std::int64_t current_replicas = -1;
  std::string timeout = "0";
};

std::int64_t replicas_in(const json::Value& scale, const char* part) {
  const json::Value* holder = scale.find(part);
  return holder == nullptr ? 0 : holder->get_int("replicas");
}

// The preconditions are checked again when a controller has changed the object in between.
Change::Answer set_replicas(client::ApiClient& api, const Item& item, const ScaleOptions& options,
                            const Change& change) {
  const std::string& wanted_version = options.change.resource_version;
  for (int tries = 1;; ++tries) {
    COX_ASSIGN_OR_RETURN(json::Value scale, api.raw("GET", item.path("scale")));
    const std::string version = scale.get_string_path({"metadata", "resourceVersion"});
    if (options.current_replicas >= 0 && replicas_in(scale, "spec") != options.current_replicas) {
      return own_error("Expected replicas to be " + std::to_string(options.current_replicas) + ", was " +
                       std::to_string(replicas_in(scale, "spec")));
    }
    if (!wanted_version.empty() && version != wanted_version)
      return own_error("Expected resource version to be " + wanted_version + ", was " + version);
    if (change.dry_run() == DryRun::kClient) return scale;
    json::Value patch;
    patch["spec"].set("replicas", options.replicas);
    if (options.current_replicas >= 0 || !wanted_version.empty())
      patch["metadata"].set("resourceVersion", version);
    Change::Answer answer = change.patch(&api, item, client::PatchType::kMerge, patch);
    if (answer.ok() || !client::is_conflict(answer.error()) || tries == 10) return answer;
  }
}

Change::Answer scale_one(client::ApiClient& api, Item item, const ScaleOptions& options, const Change& change,
                         std::int64_t timeout_ms) {
  COX_ASSIGN_OR_RETURN(json::Value scale, set_replicas(api, item, options, change));
  const Deadline deadline(timeout_ms);
  while (timeout_ms > 0 && change.dry_run() == DryRun::kNone &&
         replicas_in(scale, "status") != options.replicas) {
    if (!deadline.pause(250)) return own_error("timed out waiting for \"" + item.name + "\" to be synced");
    COX_ASSIGN_OR_RETURN(scale, api.raw("GET", item.path("scale")));
  }
  // A custom kind may keep the number in any field.
  if (item.kind->group.empty() || item.kind->group == "apps")
    member_at(item.object, {"spec"}).set("replicas", options.replicas);
  return change.record_after(&api, item, item.object);
}

int run_scale(const GlobalOptions& global, const ScaleOptions& options) {
  if (options.replicas < 0) return fail_usage("--replicas must be 0 or more");
  const Result<std::int64_t> timeout_ms = parse_timeout("--timeout", options.timeout);
  if (!timeout_ms.ok()) return fail(timeout_ms.error());
  Result<Change> change = Change::make(options.change, options.output);
  if (!change.ok()) return fail(change.error());
  const auto selected = select_objects(global, options.selection);
  if (!selected) return 1;
  if (selected->items.empty()) return fail_without_objects(*selected, "scale");
  if (selected->items.size() > 1 && !options.change.resource_version.empty())
    return fail_usage("--resource-version may only be used with a single resource");
  int code = selected->code;
  for (const Item& item : selected->items)
    code |= change->report(scale_one(*selected->api, item, options, *change, *timeout_ms), "scaled");
  return code;
}

}  // namespace

Command scale_command() {
  auto o = std::make_shared<ScaleOptions>();
  return {
      .name = "scale",
      .summary = "Set the number of replicas",
      .examples = "Example:\n  coxctl scale deployment/web --replicas=5",
      .arguments = joined({selection_arguments(o->selection, kByName | kByFile | kByLabel | kByAll),
                           {{"--replicas", &o->replicas, "The new number of replicas", {.required = true}},
                            {"--current-replicas", &o->current_replicas,
                             "Scale only if this is the current number of replicas"},
                            {"--timeout", &o->timeout,
                             "Wait this long for the new number of pods: 30s, 5m (default: do not wait)"}},
                           change_arguments(o->change, kDryRunFlag | kResourceVersionFlag | kRecordFlag),
                           output_arguments(o->output)}),
      .run = [o](const GlobalOptions& global) { return run_scale(global, *o); },
  };
}

}  // namespace coxswain::cli
