// Compares two versions of an object field by field. Pure.
#pragma once

#include <string>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli {

struct FieldChange {
  std::string path;           // spec.containers[name=web].image
  json::Value before, after;  // null: the field is absent
};

// Removes what changes with every write: resourceVersion, managedFields, the last-applied annotation and so
// on.
json::Value without_bookkeeping(json::Value object);

// The values that differ, without the bookkeeping. A list of plain values counts as one value.
std::vector<FieldChange> field_changes(const json::Value& before, const json::Value& after);

// The paths that both lists change, with different results.
std::vector<std::string> contested_fields(const std::vector<FieldChange>& a,
                                          const std::vector<FieldChange>& b);

// The values of `sent` that the server has replaced or removed.
std::vector<FieldChange> replaced_by_server(const json::Value& sent, const json::Value& result);

// What admission has added to an object that was sent with POST. The sender owns the defaults, but not these
// fields, so the managedFields of `result` tell them apart. What all objects of a kind get is left out.
std::vector<FieldChange> added_by_admission(const json::Value& sent, const json::Value& result);

// If the objects are Secrets, replaces their values with stars that show only which values differ.
void mask_secret_values(json::Value& before, json::Value& after);

// The merge patch that takes back the write from `before` to `after`, and keeps other changes in `live`.
// It is {} if there is nothing to take back. Fails if another client has changed the same fields since.
Result<json::Value> reverting_patch(const json::Value& before, const json::Value& after,
                                    const json::Value& live);

// The managedFields with which the server-side `manager` also owns what client-side applies have set, so that
// it can remove these fields. Returns null if there are none.
json::Value with_client_side_fields(const json::Value& object, const std::string& manager);

}  // namespace coxswain::cli
