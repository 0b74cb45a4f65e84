// A step of the write path (path.h): sets defaults and the fields that only the server may set.
#pragma once

#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Sets the defaults of the schema and of the kind, and the uid, timestamps and the like. Restores the parts
// that this request may not change. Then calls the kind's prepare functions.
api::ApiResult<void> set_defaults(Attempt& attempt);

// Repeats this step after a webhook or a policy has changed the object. The request's field manager does not
// own the fields that webhooks, policies or the server have added.
api::ApiResult<void> set_defaults_again(Attempt& attempt);

// If webhooks and policies see the write (Attempt::is_shown), or a pod has pod-level limits, the two
// functions above leave Strategy::prepare_create to this one. It derives fields, such as the selector of a
// Job, from others that a mutation may still change.
void prepare_after_mutation(Attempt& attempt);

// metadata.generation counts the changes of the specification. Call it when the object is complete.
void count_generation(Attempt& attempt);

}  // namespace coxswain::registry
