// YAML as kustomize reads objects. Pure.
#pragma once

#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::yaml {

// Like parse_all(), but yes, no, on, off, y and n are strings, as in YAML 1.2.
Result<std::vector<json::Value>> parse_all_with_plain_words(std::string_view text);

}  // namespace coxswain::yaml
