// Deletion as Kubernetes does it: preconditions, grace, finalizers, propagation.
#pragma once

#include "libs/registry/write/attempt.h"
#include "libs/registry/write/delete_options.h"
#include "libs/registry/write/path.h"

namespace coxswain::registry {

// Returns a Write that deletes the object that the request names. Write::done sends the response.
Write deletion_of(const CallPtr& call, const DeleteOptions& options);

// Whether a change marks the object for deletion, ends its grace period, or removes one of its last
// finalizers. This happens only a few times for each object.
bool advances_deletion(const json::Value& before, const json::Value& now);

// If this write removes the object, and its kind has a successor for it, stores the successor instead.
api::ApiResult<void> put_successor(Attempt& attempt);

// Whether nothing blocks the removal of a terminating object any more.
bool nothing_holds(const Strategy& strategy, const json::Value& object);

}  // namespace coxswain::registry
