// The steps of a path that names a field for people, such as `spec.containers[name=web].image`. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::api {

// `.image`, or `["a.b"]` for a name that would be ambiguous. The first step has no dot.
std::string step_to_member(const std::string& name, bool is_first);

// One step for each of these objects: `[name=web]` if such a member is unique in all of them, or else `[0]`.
std::vector<std::string> steps_to_items(const json::Array& items);

}  // namespace coxswain::api
