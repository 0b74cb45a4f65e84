// Plans the next actions for a Job; pure.
//
// Each pod of a Job has a finalizer until the Job has counted it, so that none is counted twice or never:
//
//   1. The uids of pods that have ended are written into status.uncountedTerminatedPods.
//   2. The finalizers of these pods are removed.
//   3. The uids are replaced by numbers in status.succeeded and status.failed.
//
// After a crash, the next round sees which of these steps were completed. An Indexed Job writes indexes
// instead of the uids of pods that have succeeded.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/types/batch_v1.h"
#include "libs/common/base/text_map.h"
#include "libs/controllers/pod_view.h"
#include "services/controller-manager/controllers/planned_event.h"

namespace coxswain::controllers {

// The failures since the last success. Each one increases the back-off for new pods.
struct JobFailures {
  std::int32_t count = 0;
  std::int64_t last_unix_ms = 0;
};

struct JobInput {
  const api::batch::v1::Job& job;
  const std::vector<PodPointer>& pods;  // the pods that the Job controls
  bool settled;                         // `pods` shows all pods that were created and deleted
  const TextSet& released;  // uids of pods that have no finalizer any more, which `pods` may not show
  JobFailures failures;
  std::int64_t now_unix_ms;
};

struct NewJobPod {
  std::int32_t index = -1;  // the completion index in an Indexed Job
  // The failures of earlier pods with this index; for backoffLimitPerIndex.
  std::int32_t failures = 0;
  std::int32_t ignored_failures = 0;
};

// How the Job ends.
struct JobEnd {
  bool success = false;
  std::string reason;
  std::string message;
};

struct JobPlan {
  std::vector<PodPointer> remove;
  bool remove_uncounted = false;  // the pods in `remove` are not needed, and do not count as failed
  std::vector<NewJobPod> create;
  // The status to write after the pods above are deleted. The new pods must be added to `active`.
  api::batch::v1::JobStatus status;
  std::vector<PodPointer> release;  // pods that lose their finalizer as soon as the status is written
  bool more = false;                // the next round has more pods to release
  std::optional<JobEnd> end;
  JobFailures failures;  // the caller stores this after writing the status
  std::vector<PlannedEvent> events;
  std::int64_t recheck_ms = -1;  // when to plan again without an event; -1: never
};

JobPlan plan_job(const JobInput& input);

// Whether the Job is Complete or Failed.
bool is_finished(const api::batch::v1::Job& job);

// Whether spec.managedBy names another controller. The Job controller ignores such a Job.
bool is_managed_elsewhere(const api::batch::v1::Job& job);

// Replaces the uids in uncountedTerminatedPods by counts, except those in `tracked`, whose pods still have
// their finalizer.
void count_released(api::batch::v1::JobStatus& status, const TextSet& tracked);

// Adds the Complete or Failed condition once all pods are counted and gone, and returns the events to record.
std::vector<PlannedEvent> finish_job(const api::batch::v1::Job& job, const JobPlan& plan,
                                     api::batch::v1::JobStatus& status, std::int64_t now_unix_ms);

}  // namespace coxswain::controllers
