// Finds the default among StorageClasses or IngressClasses.
#pragma once

#include <string>
#include <string_view>

#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {

// Returns the name of the newest class whose annotation is "true", or an empty string if there is none.
inline std::string default_class(const ObjectList& classes, std::string_view annotation) {
  std::string name, created;
  for (const auto& one : classes) {
    if (one->get_string_path({"metadata", "annotations", annotation}) != "true") continue;
    const std::string since = one->get_string_path({"metadata", "creationTimestamp"});
    if (!name.empty() && since <= created) continue;
    name = one->get_string_path({"metadata", "name"});
    created = since;
  }
  return name;
}

}  // namespace coxswain::registry
