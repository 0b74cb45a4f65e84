// The part of /openapi/v2 that the server of an APIService contributes. Pure.
//
// Go clients refuse the whole document if one schema is malformed, one reference has no target, or two
// schemas describe the same kind. So a part is built from known members only, and it describes only its own
// group version.
#pragma once

#include <string_view>

#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"

namespace coxswain::api::openapi {

// Returns the `paths` of the group version and the `definitions` that they need. `document` may be any value.
json::Value extension_part(const json::Value& document, std::string_view group, std::string_view version);

// Adds a result of extension_part() to `document`. The server has copies of built-in types such as
// ObjectMeta: definitions with a name in `own_names` are dropped. A name that another part has taken gets a
// suffix such as `_v2`.
void merge_extension_part(json::Value part, const TextSet& own_names, json::Value& document);

}  // namespace coxswain::api::openapi
