// Rules that the kinds of resource.k8s.io have in common: how devices are named, chosen and configured.
#pragma once

#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {

inline constexpr std::size_t kMostDeviceParts = 32;  // requests, selectors, constraints, configurations

// Returns the list `key`. If it has more than `most` elements, adds a cause and returns an empty list.
const json::Array& bounded_list(const json::Value& object, const char* key, std::size_t most,
                                std::string_view path, FieldErrors& errors);
// Validates that the elements of a list differ in the member `key`, or as a whole if `key` is "".
void validate_unique(const json::Array& list, const char* key, const std::string& path, FieldErrors& errors);

void validate_device_label(const json::Value& object, const char* key, const std::string& path,
                           FieldErrors& errors);
void validate_pool_name(const std::string& name, const std::string& path, FieldErrors& errors);
// The name of an attribute or of a capacity: "name", or "domain/name".
void validate_attribute_name(const std::string& name, const std::string& path, FieldErrors& errors);

// The member `selectors`. `compiled_bytes` adds up the sizes of all expressions of one object.
void validate_device_selectors(const json::Value& object, const std::string& path,
                               std::size_t& compiled_bytes, FieldErrors& errors);
// The member `opaque` of a configuration.
void validate_opaque_config(const json::Value& config, const std::string& path, FieldErrors& errors);
// Data of a driver: any JSON object of a limited size.
void validate_driver_data(const json::Value* data, const std::string& path, FieldErrors& errors);

// The members `bindingConditions` and `bindingFailureConditions`.
void validate_binding_conditions(const json::Value& object, const std::string& path, FieldErrors& errors);

}  // namespace coxswain::registry
