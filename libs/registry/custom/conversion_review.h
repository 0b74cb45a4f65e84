// Builds the request to a conversion webhook, and interprets its response. Pure.
#pragma once

#include <string>

#include "libs/api/meta/status.h"
#include "libs/common/base/result.h"
#include "libs/common/json/json.h"
#include "libs/registry/custom/definition.h"

namespace coxswain::registry {

// The text of a ConversionReview that asks for `objects` in the version `to`.
std::string conversion_review(const CustomKind& to, const std::string& uid, const json::Array& objects);

// Returns the objects of the webhook's response, adapted to their schema. In the metadata, the webhook can
// change only labels and annotations. `objects` must not be empty. Returns 500 if the call failed or the
// response is invalid.
api::ApiResult<json::Array> converted_objects(const CustomKind& to, const std::string& uid,
                                              const json::Array& objects, Result<json::Value> answer);

}  // namespace coxswain::registry
