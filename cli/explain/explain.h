// Describes the fields of a kind from the OpenAPI document (version 3) of its API group, as `kubectl explain`
// does. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/discovery.h"

namespace coxswain::cli {

// `path` names a field, for example {"spec", "containers"}; without one, the kind itself is described.
// `recursive`: the names and types of all fields below it, without their descriptions.
Result<std::string> explain(const json::Value& document, const ServedKind& kind,
                            const std::vector<std::string>& path, bool recursive);

}  // namespace coxswain::cli
