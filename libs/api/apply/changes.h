// Computes sets of fields (field_set.h) from documents. These sets never contain the fields that identify an
// object, or the metadata that only the server writes. Pure.
#pragma once

#include <string>

#include "libs/api/apply/field_set.h"
#include "libs/api/apply/kind_schema.h"
#include "libs/common/json/json.h"

namespace coxswain::api::apply {

struct Changes {
  std::string changed;  // fields that were added or given another value
  std::string removed;  // removed fields, without their children
};

struct Comparison {
  // Whether `after` is an apply configuration. There, `false` in place of `true` changes the field; in an
  // update, it removes the field.
  bool applied = false;
  bool without_status = false;
};

// `before` is a JSON null for a new object.
Changes compare(const KindSchema& kind, const json::Value& before, const json::Value& after,
                const Comparison& how);

// The fields that a manager owns after it has applied `configuration`.
std::string fields_of(const KindSchema& kind, const json::Value& configuration);

// Removes the fields that are in `given_up` and not in `owned`.
void prune(const KindSchema& kind, const FieldSet& given_up, const FieldSet& owned, json::Value& object);

}  // namespace coxswain::api::apply
