// Recognizes the annotations in which tools such as kubectl and kapp keep a copy of a Secret. Pure.
#pragma once

#include <string_view>

namespace coxswain::registry {

// `value` is written as in JSON, with its escapes.
inline bool repeats_secret_values(std::string_view name, std::string_view value) {
  return name.ends_with("last-applied-configuration") || value.contains(R"(\"data\")") ||
         value.contains(R"(\"stringData\")");
}

}  // namespace coxswain::registry
