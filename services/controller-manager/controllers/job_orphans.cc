// Removes the Job tracking finalizer from pods whose Job has finished, was deleted, or has released them.
// Otherwise these pods could never be deleted.
#include "api/types/batch_v1.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/job_pod.h"
#include "libs/controllers/pod_control.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/job_plan.h"

namespace coxswain::controllers {
namespace {

using api::batch::v1::Job;

// Returns the namespace and the uid of the Job.
std::string job_if_ended(const client::Change<Job>& change) {
  const Job& job = *change.object;
  const bool has_ended = change.type == client::ChangeType::kDeleted || is_finished(job);
  return has_ended ? client::object_key(job.metadata.namespace_, job.metadata.uid) : "";
}

class JobOrphans {
 public:
  explicit JobOrphans(Context& context)
      : context_(context),
        jobs_(context.informers.get<Job>().lister()),
        pods_(context.informers.get<PodView>().lister()) {}

  // `key` names a pod.
  ReconcileResult reconcile(const std::string& key) {
    const PodPointer pod = pods_.get(key);
    if (!pod || !is_orphan(*pod)) return Requeue::none();
    // A Job may adopt the pod at this moment: then the pod has another version, and this patch fails.
    const auto released = remove_finalizer(context_.client, *pod, kJobFinalizer, OnlyVersion::kSeen);
    return released.ok() ? Requeue::none() : ignore_not_found(released.error());
  }

  std::vector<std::string> orphan(const PodView& pod) const {
    if (!is_orphan(pod)) return {};
    return {client::key_of(pod)};
  }

  // `job` is a result of job_if_ended().
  std::vector<std::string> left_by(const std::string& job) const {
    const auto [ns, uid] = client::split_key(job);
    std::vector<std::string> keys;
    for (const PodPointer& pod : controlled_by(pods_, ns, uid)) {
      if (pod->job && pod->job->tracked) keys.push_back(client::key_of(*pod));
    }
    return keys;
  }

 private:
  bool is_orphan(const PodView& pod) const {
    if (!pod.job || !pod.job->tracked) return false;
    const auto* owner = controller_of(pod.metadata.ownerReferences);
    if (owner == nullptr) return true;
    const std::string key =
        controller_key(client::resource_of<Job>(), pod.metadata.namespace_, pod.metadata.ownerReferences);
    if (key.empty()) return false;  // the pod belongs to another controller, which may use the same finalizer
    const auto job = jobs_.get(key);
    if (!job || job->metadata.uid != owner->uid) return true;
    return is_finished(*job) && !is_managed_elsewhere(*job);
  }

  Context& context_;
  const client::Lister<Job>& jobs_;
  const client::Lister<PodView>& pods_;
};

}  // namespace

std::unique_ptr<Loop> make_job_orphans(Context& context) {
  return build_controller<JobOrphans>(context, {.name = "job-orphans"})
      .watches<PodView>(&JobOrphans::orphan)
      .watches_for_many<Job>(job_if_ended, &JobOrphans::left_by)
      .loop();
}

}  // namespace coxswain::controllers
