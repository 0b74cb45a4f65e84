#include <cstdio>

#include "cli/apply_patch.h"
#include "cli/change.h"
#include "cli/change_cause.h"
#include "cli/colour.h"
#include "cli/describe/page.h"
#include "cli/rollout_plan.h"
#include "cli/waiting.h"
#include "libs/api/rules/followed_config.h"
#include "libs/api/rules/selector.h"

namespace coxswain::cli {
namespace {

struct RolloutOptions {
  Selection selection{.all = true};
  ChangeOptions change{.field_manager = "kubectl-rollout"};
  OutputOptions output;
  std::int64_t revision = 0;
  std::string timeout = "0";
  bool watches = true, is_off = false;
};

// What a subcommand works on. Its function returns the exit code for this workload.
struct Rollout {
  const RolloutOptions& options;
  client::ApiClient& api;
  Change& change;
  const Item& item;
};

int for_each_rollout(const GlobalOptions& global, const RolloutOptions& o, int (*act)(const Rollout&)) {
  if (o.revision < 0) return fail_usage("a revision must be a positive number");
  Result<Change> change = Change::make(o.change, o.output);
  if (!change.ok()) return fail(change.error());
  const auto selected = select_objects(global, o.selection);
  if (!selected) return 1;
  if (selected->items.empty() && selected->code == 0)
    complain("No resources found in " + selected->ns + " namespace.\n");
  int code = selected->code;
  for (const Item& item : selected->items) {
    const std::string& kind = item.kind->kind;
    const bool has_rollouts =
        item.kind->group == "apps" && (kind == "Deployment" || kind == "StatefulSet" || kind == "DaemonSet");
    code |=
        has_rollouts
            ? act({o, *selected->api, *change, item})
            : fail_usage(item.label() + " has no rollouts: name a Deployment, a StatefulSet or a DaemonSet");
  }
  return code;
}

int rollout_status(const Rollout& r) {
  const Result<std::int64_t> timeout_ms = parse_timeout("--timeout", r.options.timeout);
  if (!timeout_ms.ok()) return fail(timeout_ms.error());
  std::string shown;
  const auto done = wait_for(r.api, r.item, Deadline(*timeout_ms == 0 ? kWeekMs : *timeout_ms),
                             [&](const json::Value* live) -> api::ApiResult<bool> {
                               if (live == nullptr) return own_error("object has been deleted");
                               const auto progress = rollout::progress_of(*live, r.options.revision);
                               if (!progress.ok()) return own_error(progress.error().message);
                               if (std::exchange(shown, progress->text) != progress->text) say(shown + "\n");
                               std::fflush(stdout);
                               return progress->is_done || !r.options.watches;
                             });
  if (!done.ok()) return fail(done.error());
  return *done ? 0 : fail_usage("timed out waiting for the condition");
}

api::ApiResult<rollout::History> read_revisions(const Rollout& r) {
  const bool has_sets = r.item.kind->kind == "Deployment";
  const ServedKind kind{.group = "apps",
                        .version = "v1",
                        .kind = has_sets ? "ReplicaSet" : "ControllerRevision",
                        .plural = has_sets ? "replicasets" : "controllerrevisions"};
  const auto selector = api::LabelSelector::from_json(describe::at(r.item.object, "spec.selector"));
  if (!selector.ok()) return own_error(selector.error().message);
  rollout::History history;
  COX_RETURN_IF_ERROR(list_chunks(r.api, {&kind, r.item.ns, "", ""},
                                  {.label_selector = selector->to_string()}, [&](json::Value chunk) {
                                    for (json::Value& record : items_of(kind, std::move(chunk)))
                                      rollout::add_revision(history, r.item.object, std::move(record));
                                  }));
  return history;
}

std::string pod_template_text(const json::Value& pod_template) {
  const describe::Cluster cluster;
  describe::Page page(pod_template, cluster);
  describe::write_pod_template(page, pod_template);
  return page.text;
}

int rollout_history(const Rollout& r) {
  auto history = read_revisions(r);
  if (!history.ok()) return fail(history.error());
  const std::int64_t wanted = r.options.revision;
  const bool has_sets = r.item.kind->kind == "Deployment", is_text = r.change.output().is_for_people();
  if (wanted > 0 && !history->contains(wanted)) return fail_usage("unable to find the specified revision");
  if (is_text && wanted == 0) say(r.item.label() + " \n" + rollout::history_table(*history) + "\n");
  int code = 0;
  for (auto& [number, revision] : *history) {
    if (wanted == 0 ? is_text : number != wanted) continue;
    if (is_text) {
      if (has_sets && !revision.cause.empty())
        member_at(revision.pod_template, {"metadata", "annotations"}).set(kChangeCause, revision.cause);
      say(r.item.label() + " with revision #" + std::to_string(number) + "\n" +
          pod_template_text(revision.pod_template) + "\n");
      continue;
    }
    json::Value workload = r.item.object;
    member_at(workload, {"spec"}).set("template", revision.pod_template);
    code |= r.change.report(has_sets ? revision.record : workload, "");
  }
  return code;
}

int rollout_undo(const Rollout& r) {
  const auto history = read_revisions(r);
  if (!history.ok()) return fail(history.error());
  const Result<const rollout::Revision*> revision =
      rollout::revision_to_restore(*history, r.options.revision);
  if (!revision.ok()) return fail(revision.error());
  if (r.change.dry_run() == DryRun::kClient && r.change.output().is_for_people()) {
    say(r.item.label() + (r.item.kind->kind == "Deployment" ? " " : " will roll back to ") +
        pod_template_text((*revision)->pod_template) + " (dry run)\n");
    return 0;
  }
  if (r.item.object.find_path({"metadata", "annotations", kLastApplied}) != nullptr)
    hint("Warning: " + r.item.label() +
         " was applied from a file. Change the file, too, or the next `apply` reverts this.\n");
  return r.change.edit(&r.api, r.item, [&](Item& item) -> Result<std::string> {
    COX_ASSIGN_OR_RETURN(const bool has_changed, rollout::restore(item.object, **revision));
    return has_changed ? "rolled back"
                       : "skipped rollback (current template already matches revision " +
                             std::to_string(r.options.revision) + ")";
  });
}

int edit_rollout(const Rollout& r, const std::string& operation, Result<void> (*edit)(json::Value&)) {
  return r.change.edit(&r.api, r.item, [&](Item& item) -> Result<std::string> {
    const Result<void> edited = edit(item.object);
    if (edited.ok()) return operation;
    return make_error(edited.error().code,
                      item.kind->plural + ".apps \"" + item.name + "\" " + edited.error().message);
  });
}

int rollout_pause(const Rollout& r) {
  return edit_rollout(r, "paused", [](json::Value& object) { return rollout::set_paused(object, true); });
}

int rollout_resume(const Rollout& r) {
  return edit_rollout(r, "resumed", [](json::Value& object) { return rollout::set_paused(object, false); });
}

int rollout_restart(const Rollout& r) {
  return edit_rollout(r, "restarted",
                      [](json::Value& object) { return rollout::restart(object, system_clock().unix_ms()); });
}

// Waits for the controller, so that a change right after this command is not missed, and so that the user
// learns when the cluster has no such controller.
int rollout_follow(const Rollout& r) {
  const bool follows = !r.options.is_off;
  const Result<std::int64_t> timeout_ms = parse_timeout("--timeout", r.options.timeout);
  if (!timeout_ms.ok()) return fail(timeout_ms.error());
  const int code = r.change.edit(&r.api, r.item, [&](Item& item) -> Result<std::string> {
    rollout::set_following(item.object, follows);
    return std::string(follows ? "follows" : "no longer follows") + " its ConfigMaps and Secrets";
  });
  if (code != 0 || !follows || r.change.dry_run() != DryRun::kNone) return code;
  const auto seen = wait_for(r.api, r.item, Deadline(*timeout_ms == 0 ? 30'000 : *timeout_ms),
                             [](const json::Value* live) -> api::ApiResult<bool> {
                               return live == nullptr || live->find_path({"metadata", "annotations",
                                                                          api::kFollowedConfig}) != nullptr;
                             });
  if (!seen.ok()) return fail(seen.error());
  return *seen ? 0
               : fail_usage(
                     "the annotation is set, but no controller has confirmed it. This needs the "
                     "controller-manager of Coxswain; `coxctl describe " +
                     r.item.label() + "` shows its events");
}

}  // namespace

Command rollout_command() {
  auto o = std::make_shared<RolloutOptions>();
  const std::vector<Argument> targets = selection_arguments(o->selection, kByName | kByFile | kByLabel),
                              printing = output_arguments(o->output),
                              changing = joined({change_arguments(o->change), printing});
  Command command{
      .name = "rollout",
      .summary = "Watch, restart, pause or undo the rollout of a Deployment, StatefulSet or DaemonSet"};
  const auto add = [&](const std::string& name, const char* summary, int (*act)(const Rollout&),
                       const std::vector<Argument>& own) {
    command.commands.push_back(
        {.name = name,
         .summary = summary,
         .examples = "Example:\n  coxctl rollout " + name + " deployment/web",
         .arguments = joined({targets, own}),
         .run = [o, act](const GlobalOptions& global) { return for_each_rollout(global, *o, act); }});
  };
  add("follow", "Start a rollout whenever the data of a ConfigMap or Secret of the pods changes",
      rollout_follow,
      joined(
          {{{"--off", &o->is_off, "Stop following"},
            {"--timeout", &o->timeout, "How long to wait for the controller to confirm it (default: 30s)"}},
           changing}));
  add("history", "List the revisions", rollout_history,
      joined({{{"--revision", &o->revision, "Show the pod template of this revision"}}, printing}));
  add("pause", "Pause the rollout of a Deployment until `resume`", rollout_pause, changing);
  add("restart", "Replace all pods, as in an update", rollout_restart, changing);
  add("resume", "Continue a paused Deployment", rollout_resume, changing);
  add("status", "Wait until the rollout is complete", rollout_status,
      {{"-w,--watch", &o->watches, "With =false, print the present state and do not wait"},
       {"--revision", &o->revision, "Fail if the Deployment has another revision"},
       {"--timeout", &o->timeout, "How long to wait at most: 30s, 5m (default: no limit)"}});
  add("undo", "Go back to an earlier revision", rollout_undo,
      joined({{{"--to-revision", &o->revision, "The revision (default: the previous one)"}}, changing}));
  return command;
}

}  // namespace coxswain::cli
