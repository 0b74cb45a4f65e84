// Limits the CertificateSigningRequests that one node or bootstrap token has in the store.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// A step of the write path (path.h): refuses the request of a requester that is at its limit. Deleting its
// oldest request instead would let it replace a request that an administrator is about to approve.
api::ApiResult<void> limit_signing_requests(Attempt& attempt);

}  // namespace coxswain::registry
