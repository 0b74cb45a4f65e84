// The output formats -o yaml, kyaml, json, jsonpath= and custom-columns=, and the order of --sort-by. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

// `format` is yaml, kyaml, json or jsonpath=TEMPLATE. Fields are sorted by name, as kubectl writes them.
Result<std::string> format_object(const json::Value& object, std::string_view format);

// Puts several objects into an object of `kind: List`, as kubectl does.
json::Value list_of(std::vector<json::Value> objects);

// `columns` is what follows "custom-columns=": NAME:.metadata.name,IMAGES:.spec.containers[*].image
Result<std::vector<std::vector<std::string>>> custom_column_rows(std::string_view columns,
                                                                 const std::vector<json::Value>& objects,
                                                                 bool headers);
// Makes such `columns` from a file with a line of headers and a line of paths.
Result<std::string> custom_columns_in_file(std::string_view text);

// Sorts `items` by the field that a JSONPath such as .metadata.creationTimestamp names: numbers and
// quantities by value, text by its letters. Items without the field come first; when no item has it, that is
// an error. With `in`, the path begins at that member of each item.
Result<void> sort_by(std::vector<json::Value>& items, std::string_view path, std::string_view in = {});

}  // namespace coxswain::cli
