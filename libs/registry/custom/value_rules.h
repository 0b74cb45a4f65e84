// Checks a value against the schema of a custom kind, with the messages of Kubernetes. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "libs/api/meta/status.h"
#include "libs/common/base/text_map.h"
#include "libs/common/json/json.h"
#include "libs/registry/custom/schema.h"
#include "libs/registry/documents/document_path.h"

namespace coxswain::registry::custom {

// `old` is the stored value at this path, or null. A part that has not changed is accepted, so that a schema
// can become stricter while objects exist that break it ("ratcheting").
void check_value(const SchemaNode& schema, const json::Value& value, const json::Value* old,
                 const DocumentPath& place, api::StatusCauses& out);
// This overload adds to `steps`, so that several values can share one limit.
void check_value(const SchemaNode& schema, const json::Value& value, const json::Value* old,
                 const DocumentPath& place, std::size_t& steps, api::StatusCauses& out);

// Whether `value` equals `old`, apart from the order of the items in lists of the type "map".
bool is_unchanged(const SchemaNode& schema, const json::Value& value, const json::Value& old);

// Finds the old value of each item of a list. Only items of a list of the type "map" have an old value.
class OldItems {
 public:
  OldItems(const SchemaNode& list, const json::Value* old);
  // Returns null for a new item. Each old item is returned only once, because thousands of small duplicates
  // could otherwise cause the work for one large old item again and again.
  const json::Value* take(const json::Value& item);

 private:
  const SchemaNode& list_;
  TextMap<const json::Value*> by_identity_;
};

}  // namespace coxswain::registry::custom
