#include "cli/apply/set_steps.h"

#include "cli/waiting.h"

namespace coxswain::cli {
namespace {

constexpr std::int64_t kCatchUpMs = 10'000;

class SetSteps {
 public:
  SetSteps(Applier& applier, ApplyPlan& plan, const Change& change, SetWriter& writer)
      : applier_(applier), plan_(plan), set_(*plan.set), change_(change), writer_(writer) {}

  api::ApiResult<void> write_all() {
    auto step = plan_.steps.begin();
    if (plan_.creates_parent_namespace()) COX_RETURN_IF_ERROR(writer_.write(*step++));
    // The parent lists the old and the new members first, so the next run finds all of them after a crash.
    SetScope both = set_.recorded;
    for (const ApplyStep& one : plan_.steps) {
      both.add(one.item);
      if (!both.members.contains(one.applied.before.get_string_path({"metadata", "uid"})))
        both.members.insert(identity_of(one.item));
    }
    COX_RETURN_IF_ERROR(writer_.write_parent(both));
    for (const Stage last : {Stage::kContainer, Stage::kPrerequisite, Stage::kInterceptor}) {
      for (auto later = step; later != plan_.steps.end() && stage_of(*later->item.kind) <= last; ++later)
        if (!later->waits_for.empty()) COX_RETURN_IF_ERROR(check_again(*later));
      const auto first = step;
      for (; step != plan_.steps.end() && stage_of(*step->item.kind) <= last; ++step)
        COX_RETURN_IF_ERROR(writer_.write(*step));
      for (auto done = first; done != step; ++done)
        COX_RETURN_IF_ERROR(writer_.wait_until_established(done->item));
    }
    return check_not_interrupted();
  }

  // A deletion cannot be taken back, so it comes last, and its failure causes no rollback.
  int prune() {
    int code = 0;
    std::vector<Item> deleted;
    for (const ApplyStep& step : plan_.pruned) {
      const auto done = prune_object(applier_, step.item, set_.id, DryRun::kNone);
      if (!done.ok()) code = fail(done.error());
      if (!done.value_or(false)) continue;
      writer_.report(step.item.object, "pruned");
      deleted.push_back(step.item);
    }
    for (const Item& item : plan_.released) {
      const Change::Answer done =
          change_.patch(&applier_.api(), item, client::PatchType::kMerge, label_removal_patch());
      if (!done.ok()) code = fail(done.error());
      if (done.ok()) writer_.report_released(item);
    }
    if (code != 0)
      return fail_usage("the set is applied, but not all old members are pruned: apply it again");
    writer_.record_final_members();
    return wait_for_pruned(applier_, deleted);
  }

 private:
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

  Applier& applier_;
  ApplyPlan& plan_;
  const NamedSet& set_;
  const Change& change_;
  SetWriter& writer_;
};

}  // namespace

int apply_in_steps(Applier& applier, ApplyPlan& plan, const Change& change, SetWriter& writer) {
  SetSteps steps(applier, plan, change, writer);
  if (const api::ApiResult<void> written = steps.write_all(); !written.ok()) {
    fail(written.error());
    writer.roll_back();
    return 1;
  }
  const int code = steps.prune();
  return code | writer.print_objects();
}

}  // namespace coxswain::cli
