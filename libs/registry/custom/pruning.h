// Prunes the unknown fields of a custom object, and applies the defaults of its schema. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "libs/common/json/json.h"
#include "libs/registry/custom/nulls.h"
#include "libs/registry/custom/schema.h"

namespace coxswain::registry::custom {

struct Pruned {
  std::vector<std::string> unknown;  // the paths of the first fields that were removed, sorted
  std::string unreadable;            // the first kind, apiVersion or metadata of a wrong type; empty: none
  bool outside_metadata = false;     // whether a field was removed that is not part of any metadata
};

// Removes the fields that the schema does not have, and nulls that it does not allow, unless `nulls` keeps
// them. `is_object`: the value is a whole object, and keeps its apiVersion, kind and metadata. Values of a
// wrong type in these three are removed, too: a request is refused for them, but a stored object may be older
// than its schema.
Pruned prune(const SchemaNode& schema, json::Value& value, bool is_object = true,
             Nulls nulls = Nulls::kDropped);

// Estimates how much memory set_defaults() would add. Stops counting above `most`.
std::size_t default_bytes(const SchemaNode& schema, const json::Value& value, std::size_t most);

// Idempotent. It adds about `most_bytes` at most, because defaults in lists of defaults grow exponentially.
void set_defaults(const SchemaNode& schema, json::Value& value, std::size_t most_bytes);

}  // namespace coxswain::registry::custom
