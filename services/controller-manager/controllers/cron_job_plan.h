// Plans the next actions for a CronJob; pure.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "api/types/batch_v1.h"
#include "libs/api/rules/time_zone.h"
#include "libs/common/base/text_map.h"
#include "services/controller-manager/controllers/planned_event.h"

namespace coxswain::controllers {

using JobPointer = std::shared_ptr<const api::batch::v1::Job>;

struct CronJobInput {
  const api::batch::v1::CronJob& cron_job;
  const std::vector<JobPointer>& jobs;  // the Jobs that the CronJob controls
  const TextSet& gone;                  // uids in status.active whose Jobs do not exist any more
  const api::TimeZone* zone;            // null: this machine does not know spec.timeZone
  std::int64_t now_unix_ms;
};

struct CronJobPlan {
  // A Job to delete: an old finished Job, or a Job that the new Job replaces.
  struct Removal {
    std::string name;
    std::string uid;
  };
  std::vector<Removal> remove;
  std::optional<std::int64_t> start;     // the time of the Job to create, in Unix seconds
  api::batch::v1::CronJobStatus status;  // does not list the new Job yet
  std::vector<PlannedEvent> events;
  std::int64_t recheck_ms = -1;
};

CronJobPlan plan_cron_job(const CronJobInput& input);

// Returns the Job for one scheduled time. Its name is derived from that time, which prevents duplicates.
api::batch::v1::Job job_of(const api::batch::v1::CronJob& cron_job, std::int64_t unix_seconds,
                           const api::TimeZone& zone);

}  // namespace coxswain::controllers
