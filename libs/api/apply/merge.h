// Merges an apply configuration into an object, by the list and map types of its schema. This is the part of
// server-side apply that needs no managers (managed_fields.h has the rest). Pure.
//
// Source: Kubernetes documentation, "Server-Side Apply", section "Merge strategy".
#pragma once

#include <string>
#include <vector>

#include "libs/api/apply/kind_schema.h"
#include "libs/common/base/result.h"
#include "libs/common/json/json.h"

namespace coxswain::api::apply {

// Fails when a field is not declared, a value has the wrong type, or a list has an element without a key or
// the same key twice. The message uses Kubernetes' wording: ".spec.size: field not declared in schema".
Result<void> check_configuration(const KindSchema& kind, const json::Value& configuration);

// The paths of the first 100 lists, maps and structs in `configuration` that are replaced as a whole, such as
// ".spec.selector". Admission policies may not change those.
std::vector<std::string> atomic_parts(const KindSchema& kind, const json::Value& configuration);

// Removes nothing, except inside atomic values. Nulls in the configuration may appear in the result.
void merge(const KindSchema& kind, const json::Value& configuration, json::Value& object);

}  // namespace coxswain::api::apply
