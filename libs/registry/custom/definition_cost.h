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
  std::size_t most_program_bytes = 8u << 20;

  std::size_t program_bytes = 0;       // the size of the compiled rules
  std::size_t different_patterns = 0;  // includes invalid patterns
  TextMap<std::size_t> good_patterns;  // maps each valid pattern to its size
  std::size_t size_of_patterns = 0;
  std::size_t steps_for_defaults = 0;   // the steps spent validating defaults against their schemas
  std::uint64_t cost_for_defaults = 0;  // the cost of running CEL rules on defaults
};

}  // namespace coxswain::registry::custom
