// Client-side apply: computes the patch that changes the live object to what the user wrote.
//
// As in kubectl, the patch depends on three objects: the one that was applied last (it is in the annotation
// kubectl.kubernetes.io/last-applied-configuration), the one that is applied now, and the live object. Fields
// that were applied last and are missing now are deleted. Fields that were never applied stay.
#pragma once

#include "cli/openapi.h"
#include "libs/common/json/json.h"

namespace coxswain::cli {

inline constexpr const char* kLastApplied = "kubectl.kubernetes.io/last-applied-configuration";

// Adds the annotation last-applied-configuration. Its text is exactly what kubectl writes, so that kubectl
// and coxctl can apply the same file in turn without a change. `last` is the annotation of the live object;
// null when it has none.
json::Value with_last_applied(json::Value object, const json::Value& last = {});

// How the server merges a part of an object. A part without a schema is replaced as a whole.
class Shape {
 public:
  Shape() = default;
  // The shape of a whole object; `schema` is part of the document of `api`, and null when the kind is
  // unknown.
  Shape(const OpenApi& api, const json::Value* schema) : api_(&api), schema_(schema) {}
  // The shape of a field. A list and its elements have the same shape.
  Shape field(std::string_view name) const;

  std::string merge_key;       // the field that identifies a list element; "": the list is not merged
  bool merges_values = false;  // a list of plain values that is merged, such as the finalizers
  bool retains_keys = false;   // fields are deleted unless the patch names them in `$retainKeys`

 private:
  const OpenApi* api_ = nullptr;
  const json::Value* schema_ = nullptr;
};

// Returns a strategic merge patch; or a JSON merge patch when `shape` has no schema.
// Returns null when there is nothing to change.
json::Value three_way_patch(json::Value last_applied, json::Value wanted, const json::Value& live,
                            const Shape& shape);

// The patch that `apply` sends: as above, with the annotation and a resourceVersion. The server refuses the
// patch when the object has another version by then. When the file has a resourceVersion, that one is sent,
// so that no later change of another client is lost. Returns null when there is nothing to change.
json::Value apply_patch(const json::Value& object, const json::Value& live, const Shape& shape);

}  // namespace coxswain::cli
