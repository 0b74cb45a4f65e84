// The accumulated cost of the schemas of one CustomResourceDefinition. The limits hold for the sum over all
// of its versions, so that a hundred versions cannot take a hundred times the memory and the time of one.
#pragma once

#include <cstddef>
#include <cstdint>

#include "libs/common/base/text_map.h"

namespace coxswain::registry::custom {

struct DefinitionCost {
  // The number of versions that share the current schema. It is checked once, but compiled for each version.
  std::size_t copies = 1;

  std::size_t program_bytes = 0;       // of the compiled rules
  std::size_t different_patterns = 0;  // wrong ones included
  TextMap<std::size_t> good_patterns;  // with their sizes
  std::size_t size_of_patterns = 0;
  std::size_t steps_for_defaults = 0;   // of checking the defaults against their schemas
  std::uint64_t cost_for_defaults = 0;  // of running the rules on them
};

}  // namespace coxswain::registry::custom
