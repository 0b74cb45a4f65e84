// A field that has another path in the other version of its kind.
#pragma once

#include <string_view>

namespace coxswain::api::apply {

// Both paths are written as sets (field_set.h).
struct RenamedField {
  std::string_view here, there;
};

}  // namespace coxswain::api::apply
