// Deletes finished Jobs after their spec.ttlSecondsAfterFinished.
#include <algorithm>

#include "api/types/batch_v1.h"
#include "libs/common/log/log.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/deletion.h"
#include "services/controller-manager/context.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::Job;

class FinishedJobs {
 public:
  explicit FinishedJobs(Context& context) : context_(context), jobs_(context.informers.get<Job>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto job = jobs_.get(key);
    if (!job || job->metadata.deletionTimestamp || !job->spec.ttlSecondsAfterFinished) return Requeue::none();
    const auto& conditions = job->status.conditions;
    const auto end = std::find_if(conditions.begin(), conditions.end(), [](const auto& condition) {
      return (condition.type == "Complete" || condition.type == "Failed") && condition.status == "True";
    });
    if (end == conditions.end() || end->lastTransitionTime.is_zero()) return Requeue::none();
    const std::int64_t due_ms =
        end->lastTransitionTime.unix_ms + std::int64_t{*job->spec.ttlSecondsAfterFinished} * 1000;
    const std::int64_t left_ms = due_ms - context_.clock.unix_ms();
    if (left_ms > 0) return Requeue::after(left_ms);
    // A Job whose TTL was just extended has a new resourceVersion, so it is not deleted.
    const auto removed = remove_if_unchanged(context_.client, *job, "Foreground");
    if (!removed.ok()) return ignore_not_found(removed.error());
    log_info("finished Job deleted", {{"job", key}});
    return Requeue::none();
  }

 private:
  Context& context_;
  const client::Lister<Job>& jobs_;
};

}  // namespace

std::unique_ptr<Loop> make_ttl_after_finished(Context& context) {
  return build_controller<FinishedJobs>(context, {.name = "ttl-after-finished"}).reconciles<Job>().loop();
}

}  // namespace coxswain::controllers
