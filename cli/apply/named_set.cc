// `apply --set`. It checks first, and then commits one transaction (decision 0117). Where that is not
// possible, it writes one object after the other, and takes its writes back after an error (decision 0096).
#include <algorithm>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <ranges>

#include "cli/apply/commands.h"
#include "cli/apply/field_changes.h"
#include "cli/apply/plan.h"
#include "cli/apply/set_transaction.h"
#include "cli/waiting.h"
#include "libs/common/json/members.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kEstablishMs = 60'000, kCatchUpMs = 10'000, kRollBackMs = 30'000;

std::atomic<bool> set_is_interrupted = false;

void handle_stop_signals(void (*handler)(int)) {
  struct sigaction action {};
  action.sa_handler = handler;
  action.sa_flags = SA_RESETHAND;
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction old {};
    if (::sigaction(number, nullptr, &old) == 0 && old.sa_handler != SIG_IGN)
      ::sigaction(number, &action, nullptr);
  }
}

// The first signal asks for a rollback, and the second one ends the process. A closed pipe does neither.
void catch_stop_signals() {
  handle_stop_signals([](int) { set_is_interrupted = true; });
  std::signal(SIGPIPE, SIG_IGN);
}

void release_stop_signals() { handle_stop_signals(SIG_DFL); }

api::ApiResult<void> check_not_interrupted() {
  if (set_is_interrupted) return own_error("the command was interrupted");
  return {};
}

bool is_definition(const Item& item) {
  return group_kind_of(*item.kind) == "CustomResourceDefinition.apiextensions.k8s.io";
}

class SetRun {
 public:
  SetRun(Applier& applier, ApplyPlan& plan, Change& change)
      : applier_(applier), api_(applier.api()), plan_(plan), set_(*plan.set), change_(change) {}

  // These two return the exit code.
  int run_in_transaction() {
    api::ApiResult<CommittedSet> committed = write_definitions_and_commit();
    if (committed.ok()) return finish(*committed);
    const api::Status& error = committed.error();
    if (is_limit_of_transactions(error)) return run_in_steps(error.message);
    fail(error);
    if (is_commit_in_doubt_)
      complain("The transaction was either committed completely, or not at all. Apply the files again.\n");
    else
      roll_back();
    return 1;
  }

  // `obstacle` says why there is no transaction. It is empty if the user has asked for that.
  int run_in_steps(const std::string& obstacle) {
    const bool is_refused = applier_.options.atomic == "always";
    if (!obstacle.empty() && !is_refused)
      complain("Warning: the objects are written one after the other, because " + obstacle + "\n");
    const api::ApiResult<void> written =
        is_refused ? own_error("the set cannot be applied atomically: " + obstacle) : write_all();
    if (!written.ok()) {
      fail(written.error());
      roll_back();
      return 1;
    }
    const int code = prune();
    return code | print_objects();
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
  // The server must serve a kind before it can check its objects, so their definition cannot be staged.
  api::ApiResult<CommittedSet> write_definitions_and_commit() {
    for (const ApplyStep& step : plan_.steps) {
      const auto is_of_kind = [&](const ApplyStep& other) {
        return step.item.name == other.item.kind->plural + "." + other.item.kind->group;
      };
      if (!is_definition(step.item) ||
          (std::ranges::none_of(plan_.steps, is_of_kind) && std::ranges::none_of(plan_.pruned, is_of_kind)))
        continue;
      COX_RETURN_IF_ERROR(write(step));
      COX_RETURN_IF_ERROR(wait_until_established(step.item));
    }
    COX_RETURN_IF_ERROR(check_not_interrupted());
    release_stop_signals();  // the server drops a transaction whose client has gone
    api::ApiResult<CommittedSet> committed = commit_set(applier_, plan_, change_);
    is_commit_in_doubt_ = !committed.ok() && is_outcome_unknown(committed.error());
    catch_stop_signals();
    return committed;
  }

  int finish(CommittedSet& committed) {
    int code = 0;
    for (auto&& [step, applied] : std::views::zip(plan_.steps, committed.steps)) {
      // A second apply takes over the fields of earlier client-side applies.
      if (applier_.options.server_side &&
          !with_client_side_fields(applied.after, applier_.options.change.field_manager).is_null())
        applied = applier_.apply(step.item, change_).value_or(applied);
      note_member(step.item, applied);
      if (const auto established = wait_until_established(step.item); !established.ok())
        code = fail(established.error());
    }
    for (const Item& item : committed.pruned) report(item.object, "pruned");
    for (const Item& item : plan_.released) report_released(item);
    set_.parent.object = std::move(committed.parent);
    if (scope_of_set(set_.parent).value_or({}).members != set_.wanted.members) record_final_members();
    code |= wait_for_pruned(applier_, committed.pruned);
    return code | print_objects();
  }

  api::ApiResult<void> write_all() {
    auto step = plan_.steps.begin();
    if (plan_.creates_home()) COX_RETURN_IF_ERROR(write(*step++));
    // The parent lists the old and the new members first, so the next run finds all of them after a crash.
    SetScope both = set_.recorded;
    for (const ApplyStep& one : plan_.steps) {
      both.add(one.item);
      if (!both.members.contains(one.applied.before.get_string_path({"metadata", "uid"})))
        both.members.insert(identity_of(one.item));
    }
    COX_ASSIGN_OR_RETURN(json::Value parent, write_of_parent(set_.parent, both).send(api_));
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
    complain(written_.empty() ? "The set was not applied. Nothing was written.\n"
             : is_complete    ? "The set was not applied. All writes were rolled back.\n"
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
    for (const Item& item : plan_.released) {
      const Change::Answer done =
          change_.patch(&api_, item, client::PatchType::kMerge, patch_that_releases());
      if (!done.ok()) code = fail(done.error());
      if (done.ok()) report_released(item);
    }
    if (code != 0)
      return fail_usage("the set is applied, but not all old members are pruned: apply it again");
    record_final_members();
    return wait_for_pruned(applier_, deleted);
  }

  void record_final_members() {
    if (const auto done = write_of_parent(set_.parent, set_.wanted).send(api_); !done.ok())
      complain("Warning: " + set_.parent.label() + " could not be updated: " + done.error().message + "\n");
  }

  // A definition can be written twice: before a transaction, and after it has been refused.
  void note_member(const Item& item, const Applied& applied) {
    if (reported_.insert(identity_of(item)).second) report(applied.after, applied.operation);
    set_.wanted.members.insert(applied.after.get_string_path({"metadata", "uid"}));
  }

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
    note_member(step.item, *applied);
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
    if (!is_definition(item)) return {};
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
  std::set<std::string> reported_;  // by identity_of()
  std::vector<json::Value> printed_;
  bool is_commit_in_doubt_ = false;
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
  if (!plan->creates_home()) {
    const auto checked =
        write_of_parent(plan->set->parent, plan->set->wanted, DryRun::kServer).send(applier.api());
    if (!checked.ok())
      code = fail(with_source(checked.error(), "recording the set in", plan->set->parent.label()));
  }
  if (code != 0) return refuse_set();
  if (change.dry_run() != DryRun::kNone) {
    run.report_dry_run();
    return run.print_objects();
  }
  catch_stop_signals();
  if (applier.options.atomic == "never") return run.run_in_steps("");
  const api::ApiResult<std::string> obstacle = find_obstacle_to_transaction(applier.api(), *plan);
  if (!obstacle.ok()) return fail(obstacle.error());
  return obstacle->empty() ? run.run_in_transaction() : run.run_in_steps(*obstacle);
}

int print_applied(Output& output, std::vector<json::Value> objects) {
  if (objects.empty()) return 0;
  const Result<void> printed =
      objects.size() == 1 ? output.print(std::move(objects[0])) : output.print_list(std::move(objects));
  return printed.ok() ? 0 : fail(printed.error());
}

}  // namespace coxswain::cli
