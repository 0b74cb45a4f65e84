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

// The objects in the answer, in the shape of their schema. Of their metadata, the webhook can change only
// labels and annotations. `objects` is not empty. 500: the call has failed, or the answer is wrong.
api::ApiResult<json::Array> converted_objects(const CustomKind& to, const std::string& uid,
                                              const json::Array& objects, Result<json::Value> answer);

}  // namespace coxswain::registry
