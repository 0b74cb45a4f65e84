// Makes a patch from two versions of a document. Pure.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::api {

// The JSON merge patch (RFC 7386) that makes `after` from `before`; {} when they are equal objects.
json::Value merge_patch_between(const json::Value& before, const json::Value& after);

}  // namespace coxswain::api
