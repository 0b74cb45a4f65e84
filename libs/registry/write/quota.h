// A step of the write path (path.h): ResourceQuotas.
#pragma once

#include <memory>

#include "libs/registry/write/attempt.h"
#include "libs/registry/write/quota_pipeline.h"

namespace coxswain::registry {

// What a write keeps about quotas from one attempt to the next.
struct QuotaHolds {
  std::shared_ptr<QuotaPipeline> pipeline;
  std::shared_ptr<void> pause;  // set if the write charges quotas, but cannot be pipelined
  bool awaits_count = false;    // the last attempt was refused because a usage has not been counted yet
};

// Returns 403 if the write exceeds a ResourceQuota of the namespace. Otherwise updates `status.used` in the
// object's own transaction, so that writes on several api-servers cannot exceed a quota together. Removed
// objects and finished pods release their usage.
// A write that gives a quota a new limit is committed after all creations that have not seen this limit.
// If the result is not null, the write must be committed through it. A write that `keeps_losing` races is
// not pipelined, because it would fail whenever a write before it fails.
api::ApiResult<std::unique_ptr<PipelinedCharge>> charge_quotas(Attempt& attempt, QuotaHolds& holds,
                                                               bool keeps_losing);

}  // namespace coxswain::registry
