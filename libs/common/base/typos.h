// Compares words that may have been mistyped. Pure.
#pragma once

#include <algorithm>
#include <string_view>

namespace coxswain {

// Whether at most `edits` insertions, deletions, replacements or swaps turn `a` into `b`. The time grows as
// 4 to the power of `edits`, so keep that small.
inline bool is_within_edits(std::string_view a, std::string_view b, int edits) {
  const auto same = static_cast<std::size_t>(std::ranges::mismatch(a, b).in1 - a.begin());
  a.remove_prefix(same);
  b.remove_prefix(same);
  if (a.empty() || b.empty()) return a.size() + b.size() <= static_cast<std::size_t>(edits);
  if (edits-- == 0) return false;
  if (a.size() > 1 && b.size() > 1 && a[0] == b[1] && a[1] == b[0] &&
      is_within_edits(a.substr(2), b.substr(2), edits))
    return true;
  return is_within_edits(a.substr(1), b.substr(1), edits) || is_within_edits(a.substr(1), b, edits) ||
         is_within_edits(a, b.substr(1), edits);
}

}  // namespace coxswain
