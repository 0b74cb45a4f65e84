// Limits the CertificateSigningRequests that one node or bootstrap token has in the store.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// A step of the write path (path.h): deletes the oldest requests of a requester that is at its limit, in the
// transaction of its new request. A refusal instead could keep a node from renewing its certificates.
api::ApiResult<void> drop_old_signing_requests(Attempt& attempt);

}  // namespace coxswain::registry
