// `apply --set`. It checks first, and then commits one transaction, or writes in steps where that is not
// possible.
#include "cli/apply/commands.h"
#include "cli/apply/set_steps.h"
#include "cli/apply/set_transaction.h"

namespace coxswain::cli {
namespace {

int report_dry_run(const ApplyPlan& plan, SetWriter& writer) {
  for (const ApplyStep& step : plan.steps) {
    if (step.waits_for.empty())
      writer.report(step.applied.after, step.applied.operation);
    else
      complain(step.item.label() + " cannot be checked completely before " + step.waits_for +
               " is written\n");
  }
  for (const ApplyStep& step : plan.pruned) writer.report(step.item.object, "pruned");
  for (const Item& item : plan.released) writer.report_released(item);
  return writer.print_objects();
}

bool has_too_long_annotations(const ApplyStep& step) {
  return step.refusal && std::ranges::any_of(step.refusal->causes, [](const api::StatusCause& cause) {
           return cause.reason == "FieldValueTooLong" && cause.field == "metadata.annotations";
         });
}

// Prints the errors of all dry runs.
bool is_refused(Applier& applier, const ApplyPlan& plan) {
  int code = 0;
  for (const auto* steps : {&plan.steps, &plan.pruned})
    for (const ApplyStep& step : *steps)
      if (step.refusal) code = fail(*step.refusal);
  if (!applier.options.server_side && std::ranges::any_of(plan.steps, has_too_long_annotations))
    complain("A client-side apply copies each object into an annotation. Add --server-side to avoid that.\n");
  if (!plan.creates_parent_namespace()) {
    const auto checked =
        parent_request(plan.set->parent, plan.set->wanted, DryRun::kServer).send(applier.api());
    if (!checked.ok())
      code = fail(with_source(checked.error(), "recording the set in", plan.set->parent.label()));
  }
  return code != 0;
}

int refuse_set() { return fail_usage("the set was refused, and nothing was written"); }

}  // namespace

int apply_as_set(Applier& applier, Change& change) {
  if (applier.code != 0) return refuse_set();
  api::ApiResult<ApplyPlan> plan = plan_apply(applier);
  if (!plan.ok()) return fail(plan.error());
  if (is_refused(applier, *plan)) return refuse_set();
  SetWriter writer(applier, *plan, change);
  const bool is_dry_run = change.dry_run() != DryRun::kNone;
  catch_stop_signals();
  if (applier.options.atomic != "never") {
    api::ApiResult<std::string> obstacle = find_obstacle_to_transaction(applier, *plan);
    if (!obstacle.ok()) return fail(obstacle.error());
    if (obstacle->empty() && !is_dry_run) {
      const TransactionOutcome outcome = apply_in_transaction(applier, *plan, change, writer);
      if (outcome.obstacle.empty()) return outcome.code;
      obstacle = outcome.obstacle;
    }
    if (!obstacle->empty() && applier.options.atomic == "always") {
      fail_usage("the set cannot be applied atomically, because " + *obstacle +
                 ". Without --atomic, the objects are written one after the other");
      writer.roll_back();
      return 1;
    }
    if (!obstacle->empty())
      complain("Warning: the objects are written one after the other, because " + *obstacle + "\n");
  }
  return is_dry_run ? report_dry_run(*plan, writer) : apply_in_steps(applier, *plan, change, writer);
}

int print_applied(Output& output, std::vector<json::Value> objects) {
  if (objects.empty()) return 0;
  const Result<void> printed =
      objects.size() == 1 ? output.print(std::move(objects[0])) : output.print_list(std::move(objects));
  return printed.ok() ? 0 : fail(printed.error());
}

}  // namespace coxswain::cli
