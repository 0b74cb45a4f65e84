// Limits the number of labels and similar entries of an object. Daemons keep copies of objects, in which each
// such entry takes about 100 bytes, however short it is. It also limits the memory of a parsed object. Pure.
#pragma once

#include <cstddef>

#include "libs/api/meta/status.h"
#include "libs/api/schema/schema.h"
#include "libs/common/json/json.h"

namespace coxswain::registry {

inline constexpr std::size_t kMostEntries = 2000;

// Counts the members and elements at all levels. It needs no schema, so it is fast.
std::size_t values_in(const json::Value& value);

// Counts the finalizers, the owner references, and the members of all string maps (labels, annotations,
// selectors, ...), including those in templates. Data at the top of the object, as in a ConfigMap, does not
// count. Appends a cause when there are more than kMostEntries together, and more than `old` has. `old` may
// be null.
//
// Also appends a cause if the parsed object takes more memory than its text justifies, unless it has not
// grown (decision 0086). A status write gets some more, so that a user cannot block the status of an object.
void check_entry_limit(const api::schema::Type& type, const json::Value* old, const json::Value& object,
                       bool is_status_write, api::StatusCauses& out);

}  // namespace coxswain::registry
