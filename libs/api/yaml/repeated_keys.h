// Where a YAML text has the same key twice in a mapping. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::yaml {

struct RepeatedKey {
  std::size_t line = 0;  // 1-based
  std::string name;      // the key, truncated if it is long
};

// Returns the first 100 repeated keys. `text` must be valid for parse().
std::vector<RepeatedKey> repeated_keys(std::string_view text);

}  // namespace coxswain::yaml
