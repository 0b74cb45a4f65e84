// Parses the configuration files of the api-server strictly, so that a misspelled field is an error. Pure.
#pragma once

#include <string>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::registry {

// `shape_json` has an example for each allowed field; an empty object allows any fields. Paths in errors
// begin with `name`.
Result<json::Value> parse_config_file(std::string_view yaml_text, std::string_view shape_json,
                                      const std::string& name);

}  // namespace coxswain::registry
