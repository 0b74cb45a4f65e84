// The formats of strings that the schema of a custom kind may name, such as `date-time`. Pure.
// Source: the documentation of `format` in Kubernetes' JSONSchemaProps.
#pragma once

#include <string_view>

namespace coxswain::registry::custom {

using FormatCheck = bool (*)(std::string_view text);

// Null: Kubernetes does not know this format, and accepts every string for it.
FormatCheck find_format(std::string_view name);

}  // namespace coxswain::registry::custom
