// Walks a document along its schema to prune unknown fields, set defaults and check types. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

inline constexpr std::size_t kMaxUnknownFields = 100;

// Removes fields that `type` does not have; the paths of the first kMaxUnknownFields go to `unknown`.
// Null in a list becomes the zero value of an element. Returns how much memory the defaults of all elements
// take. (A container of two bytes, `{}`, takes a kilobyte when it has its defaults.)
std::size_t prune_unknown(const api::schema::Type& type, json::Value& object,
                          std::vector<std::string>& unknown);
// Also brings times and quantities into their canonical spelling. Idempotent. Returns whether it has rounded
// a quantity.
bool set_schema_defaults(const api::schema::Type& type, json::Value& object);
// Rounds a canonical quantity up to thousandths. Returns whether it has changed.
bool round_to_milli(json::Value& value);
// Checks field types and required fields, and appends a cause for each error.
void check_schema(const api::schema::Type& type, const json::Value& object, Causes& out);

}  // namespace coxswain::registry
