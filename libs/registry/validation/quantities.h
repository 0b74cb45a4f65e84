// Amounts, such as "10Gi", and the rules that several kinds have for them.
#pragma once

#include <optional>

#include "libs/api/meta/quantity.h"
#include "libs/registry/validation/field_errors.h"

namespace coxswain::registry {

// Returns nullopt if the value is missing or invalid. The schema checks have already reported an invalid
// value.
std::optional<api::Quantity> quantity_of(const json::Value* value);
inline std::optional<api::Quantity> quantity_at(const json::Value& object, std::string_view key) {
  return quantity_of(object.find(key));
}

void validate_positive(const api::Quantity& quantity, const std::string& path, FieldErrors& errors);
void validate_not_negative(const api::Quantity& quantity, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
