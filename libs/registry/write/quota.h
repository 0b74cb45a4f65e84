// A step of the write path (path.h): ResourceQuotas.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Returns 403 if the write exceeds a ResourceQuota of the namespace. Otherwise updates `status.used` in the
// object's own transaction, so that writes on several api-servers cannot exceed a quota together. Removed
// objects and finished pods release their usage.
api::ApiResult<void> charge_quotas(Attempt& attempt);

}  // namespace coxswain::registry
