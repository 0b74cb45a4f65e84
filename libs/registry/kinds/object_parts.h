// The parts that most objects have. The rules and defaults of all kinds read and create them with these
// functions.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// Returns the member `key`, or an empty object if it is missing.
const json::Value& part_of(const json::Value& object, std::string_view key);
inline const json::Value& spec_of(const json::Value& object) { return part_of(object, "spec"); }
inline const json::Value& status_of(const json::Value& object) { return part_of(object, "status"); }
// A number in `section` ("spec", "status").
std::int64_t number_in(const json::Value& object, const char* section, const char* key);

// Compares two objects, except for the members `ignored`. It makes no copy, which could be large (decision
// 0086).
bool same_but_for(const json::Value& a, const json::Value& b, const std::vector<std::string_view>& ignored);

// The member `key` of `object`. A missing member is created as `{}`, so that its fields can get their
// defaults.
json::Value& object_in(json::Value& object, const char* key);
// A new object has no status yet. The zero values that clients expect are added later.
void clear_status(const Context&, json::Value& object);

}  // namespace coxswain::registry
