// Bodies of writes, read by their Content-Type.
#pragma once

#include <string_view>

#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Decodes the body as an object of the request's resource. Fails with 415 or 400.
api::ApiResult<json::Value> read_body(Call& call);
// Returns how much memory the defaults of an updated object may take. Administrators, the controller-manager
// and the scheduler get more than other users, so they can still change an object that another user has
// filled.
std::size_t most_default_bytes_of_update(const Call& call);

// Decodes the body of a subresource, such as a Binding, Eviction or Scale. `type` is its OpenAPI name. The
// body may omit its kind, and an empty body means `{}`. Fails with 415, or with 400 for a wrong kind or field
// type.
api::ApiResult<json::Value> read_subresource_body(const Call& call, std::string_view type);
// The request's fieldValidation mode, which says how unknown fields are reported.
api::ApiResult<FieldValidation> field_validation(const Call& call);

}  // namespace coxswain::registry
