#include "cli/suggest.h"

#include <algorithm>
#include <utility>

namespace coxswain::cli {
namespace {

// How many letters must be changed, added, removed or swapped to make `b` from `a`.
std::size_t distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> two_above, above, row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    two_above = std::exchange(above, row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t changed = above[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({changed, above[j] + 1, row[j - 1] + 1});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        row[j] = std::min(row[j], two_above[j - 2] + 1);
    }
  }
  return row[b.size()];
}

}  // namespace

std::string suggest(std::string_view word, const std::vector<std::string>& candidates) {
  std::string best;
  std::size_t nearest = word.size() < 4 ? 2 : 3;  // allows two typos, or one in a short word
  for (const std::string& candidate : candidates) {
    const std::size_t far = distance(word, candidate);
    if (far >= nearest || far >= candidate.size()) continue;
    nearest = far;
    best = candidate;
  }
  return best;
}

}  // namespace coxswain::cli
