// The cost of comparing or copying a rule. Users write rules, so this work is limited.
#pragma once

#include <cstddef>
#include <string>

#include "libs/registry/authorization/access.h"

namespace coxswain::registry {

// Returns the number of strings in the rule. A long string counts as several.
inline std::size_t texts_of(const PolicyRule& rule) {
  constexpr std::size_t kBytesOfText = 64;
  std::size_t count = 0;
  for (const auto* list : {&rule.verbs, &rule.groups, &rule.resources, &rule.names, &rule.paths})
    for (const std::string& text : *list) count += 1 + text.size() / kBytesOfText;
  return count;
}

}  // namespace coxswain::registry
