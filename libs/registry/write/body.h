// Bodies of writes, read by their Content-Type.
#pragma once

#include <string_view>

#include "libs/registry/documents/incoming_object.h"
#include "libs/registry/request/call.h"

namespace coxswain::registry {

// An object of the request's resource: 415, 400.
api::ApiResult<json::Value> read_body(Call& call);
// A body that is not an object of the resource: Binding, Eviction, Scale, ... `type` is its OpenAPI name.
// Must be an object of that kind, or of none, whose members have the right types: 415, 400. Empty: `{}`.
api::ApiResult<json::Value> read_subresource_body(const Call& call, std::string_view type);
// The request's fieldValidation mode, which says how unknown fields are reported.
api::ApiResult<FieldValidation> field_validation(const Call& call);

}  // namespace coxswain::registry
