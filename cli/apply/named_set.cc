// `apply --set`. It is not a transaction: it checks first, and takes its writes back after an error (decision
// 0096).
#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdio>

#include "cli/apply/commands.h"
#include "cli/apply/field_changes.h"
#include "cli/apply/plan.h"
#include "cli/waiting.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kEstablishMs = 60'000, kCatchUpMs = 10'000, kRollBackMs = 30'000;

std::atomic<bool> set_is_interrupted = false;

// The first signal asks for a rollback, and the second one ends the process. A closed pipe does neither.
void catch_stop_signals() {
  struct sigaction action {};
  action.sa_handler = [](int) { set_is_interrupted = true; };
  action.sa_flags = SA_RESETHAND;
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction old {};
    if (::sigaction(number, nullptr, &old) == 0 && old.sa_handler != SIG_IGN)
      ::sigaction(number, &action, nullptr);
  }
  std::signal(SIGPIPE, SIG_IGN);
}

api::ApiResult<void> check_not_interrupted() {
  if (set_is_interrupted) return own_error("the command was interrupted");
  return {};
}

// After such an error, a write may have been done.
bool is_outcome_unknown(const api::Status& status) {
  return status.code >= 500 || client::is_connection_error(status);
}

class SetRun {
 public:
  SetRun(Applier& applier, ApplyPlan& plan, Change& change)
      : applier_(applier), api_(applier.api()), plan_(plan), set_(*plan.set), change_(change) {}

  bool has_new_home() const {
    const ApplyStep& first = plan_.steps.front();
    return first.item.label() == "namespace/" + set_.parent.ns && first.applied.before.is_null();
  }

  api::ApiResult<void> write_all() {
    auto step = plan_.steps.begin();
    if (has_new_home()) COX_RETURN_IF_ERROR(write(*step++));
    // The parent lists the old and the new members first, so the next run finds all of them after a crash.
    SetScope both = set_.recorded;
    for (const ApplyStep& one : plan_.steps) {
      both.add(one.item);
      if (!both.members.contains(one.applied.before.get_string_path({"metadata", "uid"})))
        both.members.insert(identity_of(one.item));
    }
    COX_ASSIGN_OR_RETURN(json::Value parent, write_parent(api_, set_.parent, both, DryRun::kNone));
    written_.push_back({set_.parent, {set_.parent.object, parent}});
    set_.parent.object = std::move(parent);
    for (const Stage last : {Stage::kContainer, Stage::kPrerequisite, Stage::kInterceptor}) {
      for (auto later = step; later != plan_.steps.end() && stage_of(*later->item.kind) <= last; ++later)
        if (!later->waits_for.empty()) COX_RETURN_IF_ERROR(check_again(*later));
      const auto first = step;
      for (; step != plan_.steps.end() && stage_of(*step->item.kind) <= last; ++step)
        COX_RETURN_IF_ERROR(write(*step));
      for (auto done = first; done != step; ++done) COX_RETURN_IF_ERROR(wait_until_established(done->item));
    }
    return check_not_interrupted();
  }

  void roll_back() {
    const Deadline deadline(kRollBackMs);
    bool is_complete = true;
    for (auto step = written_.rbegin(); step != written_.rend(); ++step) {
      const bool is_parent = identity_of(step->item) == identity_of(set_.parent);
      if (is_parent && !is_complete) break;  // it must still list what is left
      api::ApiResult<const char*> done = take_back(*step);
      while (!done.ok() && (is_outcome_unknown(done.error()) || client::is_conflict(done.error())) &&
             deadline.pause(200))
        done = take_back(*step);
      is_complete &= done.ok();
      if (!done.ok())
        complain(step->item.label() + " could not be rolled back: " + done.error().message + "\n");
      else if (*done != nullptr && !is_parent)
        complain(step->item.label() + " " + *done + "\n");
    }
    complain(is_complete ? "The set was not applied. All writes were rolled back.\n"
                         : "The set is applied in part. Apply the new or the old files again.\n");
  }

  // A deletion cannot be taken back, so it comes last, and its failure causes no rollback.
  int prune() {
    int code = 0;
    std::vector<Item> deleted;
    for (const ApplyStep& step : plan_.pruned) {
      const auto done = prune_object(applier_, step.item, set_.id, DryRun::kNone);
      if (!done.ok()) code = fail(done.error());
      if (!done.value_or(false)) continue;
      report(step.item.object, "pruned");
      deleted.push_back(step.item);
    }
    json::Value unlabel;
    member_at(unlabel, {"metadata", "labels"}).set(kPartOfSet, nullptr);
    for (const Item& item : plan_.released) {
      const Change::Answer done = change_.patch(&api_, item, client::PatchType::kMerge, unlabel);
      if (!done.ok()) code = fail(done.error());
      if (done.ok()) report_released(item);
    }
    if (code != 0)
      return fail_usage("the set is applied, but not all old members are pruned: apply it again");
    if (const auto done = write_parent(api_, set_.parent, set_.wanted, DryRun::kNone); !done.ok())
      complain("Warning: " + set_.parent.label() + " still lists old kinds: " + done.error().message + "\n");
    return wait_for_pruned(applier_, deleted);
  }

  void report_dry_run() {
    for (const ApplyStep& step : plan_.steps) {
      if (step.waits_for.empty())
        report(step.applied.after, step.applied.operation);
      else
        complain(step.item.label() + " cannot be checked completely before " + step.waits_for +
                 " is written\n");
    }
    for (const ApplyStep& step : plan_.pruned) report(step.item.object, "pruned");
    for (const Item& item : plan_.released) report_released(item);
  }

  int print_objects() { return print_applied(change_.output(), std::move(printed_)); }

 private:
  void report(const json::Value& object, const std::string& operation) {
    if (change_.output().is_for_people() || applier_.options.output.format == "name")
      change_.report(object, operation);
    else if (operation != "pruned")
      printed_.push_back(object);
    std::fflush(stdout);
  }

  void report_released(const Item& item) const {
    complain(item.label() + " leaves the set" + change_.dry_run_suffix() +
             ", but is not deleted, because it may hold other objects. `coxctl delete` deletes it.\n");
  }

  api::ApiResult<void> write(const ApplyStep& step) {
    COX_RETURN_IF_ERROR(check_not_interrupted());
    api::ApiResult<Applied> applied = applier_.apply(step.item, change_);
    if (!applied.ok()) {
      if (is_outcome_unknown(applied.error())) {
        written_.push_back(step);
        member_at(written_.back().applied.after, {"metadata"}).erase("uid");  // that of the dry run
      }
      return std::move(applied).error();
    }
    report(applied->after, applied->operation);
    set_.wanted.members.insert(applied->after.get_string_path({"metadata", "uid"}));
    if (applied->before != applied->after) written_.push_back({step.item, *std::move(applied)});
    return {};
  }

  // Other api-servers and controllers may need a moment to learn of what was just written.
  api::ApiResult<void> check_again(ApplyStep& step) {
    for (const Deadline deadline(kCatchUpMs);;) {
      COX_RETURN_IF_ERROR(check_not_interrupted());
      api::ApiResult<Applied> checked = check_apply(applier_, plan_, step.item);
      if (checked.ok()) {
        step.applied = *std::move(checked);
        return {};
      }
      const api::Status& error = checked.error();
      // Admission answers 403 when it misses a ServiceAccount, a class or a role.
      if ((error.code != 404 && error.code != 403) || !deadline.pause(100)) return error;
    }
  }

  api::ApiResult<void> wait_until_established(const Item& item) {
    if (group_kind_of(*item.kind) != "CustomResourceDefinition.apiextensions.k8s.io") return {};
    for (const Deadline deadline(kEstablishMs);;) {
      COX_RETURN_IF_ERROR(check_not_interrupted());
      COX_ASSIGN_OR_RETURN(const json::Value live, api_.raw("GET", item.path()));
      for (const json::Value& condition : json::list_at_path(live, {"status", "conditions"})) {
        const std::string state = condition.get_string("type") + "=" + condition.get_string("status");
        if (state == "NamesAccepted=False")
          return own_error(item.label() + ": " + condition.get_string("message"));
        if (state == "Established=True") return {};
      }
      if (!deadline.pause(50)) return own_error(item.label() + " was not established within a minute");
    }
  }

  // Returns what it has done, or null if there was nothing to do.
  api::ApiResult<const char*> take_back(const ApplyStep& step) {
    const char* const nothing = nullptr;
    const Item& item = step.item;
    const json::Value& before = step.applied.before;
    json::Value after = step.applied.after;
    const Change::Answer live = api_.raw("GET", item.path());
    if (!live.ok())
      return client::is_not_found(live.error()) ? api::ApiResult<const char*>(nothing) : live.error();
    const auto uid_of = [](const json::Value& object) { return object.get_string_path({"metadata", "uid"}); };
    const std::string uid = uid_of(before.is_null() ? after : before);
    if (uid.empty() ? !is_member_of_set(*live, set_.id) : uid != uid_of(*live)) return nothing;
    if (before.is_null()) {
      json::Value how = json::Value::object({{"propagationPolicy", "Background"}});
      how["preconditions"].set("uid", uid_of(*live));
      COX_RETURN_IF_ERROR(api_.raw("DELETE", item.path(), json::write(how)));
      return "deleted again";
    }
    member_at(after, {"metadata"}).set("uid", uid);
    Result<json::Value> patch = reverting_patch(before, after, *live);
    if (!patch.ok()) return own_error(patch.error().message);
    if (patch->as_object().empty()) return nothing;
    member_at(*patch, {"metadata"})
        .set("resourceVersion", live->get_string_path({"metadata", "resourceVersion"}));
    COX_RETURN_IF_ERROR(change_.patch(&api_, item, client::PatchType::kMerge, *patch));
    // The patch has made its sender the owner of the fields, which would conflict with the next apply.
    const json::Value* owners = before.find_path({"metadata", "managedFields"});
    if (applier_.options.server_side && owners != nullptr) {
      json::Value old_owners;
      member_at(old_owners, {"metadata"}).set("managedFields", *owners);
      COX_RETURN_IF_ERROR(change_.patch(&api_, item, client::PatchType::kMerge, old_owners));
    }
    return "restored";
  }

  Applier& applier_;
  client::ApiClient& api_;
  ApplyPlan& plan_;
  NamedSet& set_;
  Change& change_;
  std::vector<ApplyStep> written_;
  std::vector<json::Value> printed_;
};

int refuse_set() { return fail_usage("the set was refused, and nothing was written"); }

}  // namespace

int apply_as_set(Applier& applier, Change& change) {
  if (applier.code != 0) return refuse_set();
  api::ApiResult<ApplyPlan> plan = plan_apply(applier);
  if (!plan.ok()) return fail(plan.error());
  SetRun run(applier, *plan, change);
  int code = 0;
  for (const auto* steps : {&plan->steps, &plan->pruned})
    for (const ApplyStep& step : *steps)
      if (step.refusal) code = fail(*step.refusal);
  if (!run.has_new_home()) {
    const auto checked = write_parent(applier.api(), plan->set->parent, plan->set->wanted, DryRun::kServer);
    if (!checked.ok())
      code = fail(with_source(checked.error(), "recording the set in", plan->set->parent.label()));
  }
  if (code != 0) return refuse_set();
  if (change.dry_run() != DryRun::kNone) {
    run.report_dry_run();
    return run.print_objects();
  }
  catch_stop_signals();
  if (const auto written = run.write_all(); !written.ok()) {
    fail(written.error());
    run.roll_back();
    return 1;
  }
  code = run.prune();
  return code | run.print_objects();
}

int print_applied(Output& output, std::vector<json::Value> objects) {
  if (objects.empty()) return 0;
  const Result<void> printed =
      objects.size() == 1 ? output.print(std::move(objects[0])) : output.print_list(std::move(objects));
  return printed.ok() ? 0 : fail(printed.error());
}

}  // namespace coxswain::cli
