// Server-side apply: a PATCH whose body has the desired values of the fields that its manager owns.
#pragma once

#include <string_view>

#include "libs/api/apply/kind_schema.h"
#include "libs/registry/write/attempt.h"

namespace coxswain::registry {

// Returns the request's patch type. Fails with 415 if it is unsupported, and with 422 if fieldManager or
// force is invalid for it.
api::ApiResult<PatchType> read_patch_type(const Call& call);

// The first step of an apply (path.h). An object that does not exist is created.
api::ApiResult<void> decode_apply(Attempt& attempt);

// Reads the request body, which must be of this kind and match `schema`. Fails with 400 or, as in Kubernetes,
// 500.
api::ApiResult<json::Value> read_configuration(Call& call, const api::apply::KindSchema& schema,
                                               std::string_view api_version, std::string_view kind);

}  // namespace coxswain::registry
