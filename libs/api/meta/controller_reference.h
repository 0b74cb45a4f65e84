// Finds the owner that controls an object. libs/controllers/ownership.h does the same for typed objects.
#pragma once

#include "libs/common/json/members.h"

namespace coxswain::api {

// Both return an element of `ownerReferences`, or null if the object has no controller.
inline const json::Value* controller_among(const json::Array& owners) {
  for (const json::Value& owner : owners)
    if (owner.get_bool("controller")) return &owner;
  return nullptr;
}

inline const json::Value* controller_reference(const json::Value& object) {
  return controller_among(json::list_at_path(object, {"metadata", "ownerReferences"}));
}

}  // namespace coxswain::api
