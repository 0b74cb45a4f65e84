// The fields that the controller-manager may patch. The garbage collector needs the verb `patch` for every
// kind, and RBAC cannot restrict fields (decision 0069). Pure.
#pragma once

#include <optional>
#include <string>

#include "libs/common/json/json.h"
#include "libs/registry/authorization/access.h"

namespace coxswain::registry {

// Returns a field that `patch` names and that no controller writes, such as "spec.template", or nullopt.
// `patch` is a merge patch or a strategic merge patch for the object `stored`.
//
// The patch is judged, and not its result. So defaults, mutating webhooks and admission policies can change
// any field during the same write.
std::optional<std::string> field_beyond_controllers(const Access& access, const json::Value& stored,
                                                    const json::Value& patch);

}  // namespace coxswain::registry
