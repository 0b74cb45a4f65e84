// metadata.managedFields on the write path (path.h). The list is in none of the documents that the steps work
// on: read_old() leaves it out, and the commit puts it back (decision 0024).
#pragma once

#include <string_view>

#include "libs/api/apply/kind_schema.h"
#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// The schema by which the objects of a request are merged.
api::apply::KindSchema schema_for_apply(const Call& call);

// The list that the object has after the write, as JSON text.
std::string_view managed_fields(const Attempt& attempt);

// Takes managedFields out of the client's object. The list replaces the stored one, unless it is malformed or
// the request is for a subresource. Returns 422 if the request's fieldManager is invalid.
api::ApiResult<void> take_managed_fields(Attempt& attempt);

// Records the request's field manager as the owner of the changed fields. Does nothing after an apply, or
// when it is called again. It fails only to wait for the conversion webhook.
api::ApiResult<void> record_manager(Attempt& attempt);

// Merges a validated configuration with `old` into `operation.object`. Returns 409 for a conflict with other
// managers.
api::ApiResult<void> apply_as_manager(Attempt& attempt, const json::Value& configuration);

// Returns 422 if fieldManager or force is invalid for this patch type.
api::ApiResult<void> check_patch_options(const Call& call, bool applies);

}  // namespace coxswain::registry
