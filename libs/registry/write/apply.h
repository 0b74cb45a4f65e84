// Server-side apply: a PATCH whose body says what the object should be, as far as its manager cares.
#pragma once

#include <string_view>

#include "libs/api/apply/kind_schema.h"
#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// The type of the patch in a request. 415; 422: fieldManager or force do not fit it.
api::ApiResult<PatchType> read_patch_type(const Call& call);

// The first step of an apply (path.h). An object that does not exist is created.
api::ApiResult<void> decode_apply(Attempt& attempt);

// The body of the request, which must be of this kind and fit `schema`: 400, and 500 as in Kubernetes.
api::ApiResult<json::Value> read_configuration(Call& call, const api::apply::KindSchema& schema,
                                               std::string_view api_version, std::string_view kind);

}  // namespace coxswain::registry
