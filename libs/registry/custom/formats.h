// The formats of strings that the schema of a custom kind may name, such as `date-time`. Pure.
// Source: the documentation of `format` in Kubernetes' JSONSchemaProps.
#pragma once

#include <string_view>

namespace coxswain::registry::custom {

using FormatCheck = bool (*)(std::string_view text);

// Returns null if Kubernetes does not know the format. Every string is valid then.
FormatCheck find_format(std::string_view name);

}  // namespace coxswain::registry::custom
