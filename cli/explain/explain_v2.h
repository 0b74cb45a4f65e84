// Describes the fields of a kind from the OpenAPI v2 document, as `kubectl explain` did before 1.27 and still
// does with `-o plaintext-openapiv2`. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/discovery.h"

namespace coxswain::cli {

// The arguments are those of explain().
Result<std::string> explain_v2(const json::Value& document, const ServedKind& kind,
                               const std::vector<std::string>& path, bool recursive);

}  // namespace coxswain::cli
