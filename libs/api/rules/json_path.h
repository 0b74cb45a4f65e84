// JSONPath as Kubernetes has it, for the columns of custom kinds and for coxctl. Pure.
//   .metadata.name  .items[*].name  .items[0]  .items[1:]  .a['b.c']  ..name  .conditions[?(@.type=="Ready")]
//   .items[::2]  .items[0,2]  .metadata['name','uid']  .ports[?(@.port==@.targetPort)]
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::api {

// The values that `path` finds in `document`. A missing field is an error only with `needs_fields`. A short
// path can visit each value very often, so it fails after about `most_steps` visits.
Result<std::vector<const json::Value*>> find_json_path(std::string_view path, const json::Value& document,
                                                       std::size_t most_steps = SIZE_MAX,
                                                       bool needs_fields = false);

// The text between the quotes of a string in a path, without its backslashes.
std::string unescape_json_path(std::string_view text);

}  // namespace coxswain::api
