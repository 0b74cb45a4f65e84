// Reads the members of documents that others have written. A member that is missing, or has another type, is
// the same as an empty one. json::Value has such functions for texts, numbers and booleans.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string_view>

#include "libs/common/json/json.h"

namespace coxswain::json {

// The elements of a list. They live as long as `object`.
const Array& list_at(const Value& object, std::string_view key);
const Array& list_at_path(const Value& object, std::initializer_list<std::string_view> path);
// Returns null if the member is not an object.
const Value* object_at(const Value& object, std::string_view key);
// Reads an optional integer.
std::optional<std::int64_t> int_at(const Value& object, std::string_view key);

}  // namespace coxswain::json
