// Names the fields of an object, and compares two versions field by field. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::api {

// The values that have no parts, by their paths: `spec.containers[name=web].image`. The items of a list are
// named by a member such as `name` if that is unique, and otherwise by their position. A list of plain values
// is one field. An object with very many fields is divided less finely. The values point into `object`.
using Fields = std::map<std::string, const json::Value*>;
Fields fields_of(const json::Value& object);

// Appends a step (libs/api/rules/field_paths.h).
std::string longer_path(const std::string& path, const std::string& step);

const json::Value* value_at(const Fields& fields, const std::string& path);  // null: there is no such field
bool is_same_value(const json::Value* a, const json::Value* b);

// Returns the paths that were added, removed or changed, in order. Leaves out empty objects that mean
// nothing.
std::vector<std::string> changed_paths(const Fields& before, const Fields& after);

}  // namespace coxswain::api
