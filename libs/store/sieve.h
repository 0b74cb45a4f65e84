// A hint that lets a range skip entries that its reader would discard (decision 0053). The reader describes
// each entry with terms, such as the hashes of its labels. The index remembers the terms of neighbouring
// entries together, and skips them if a wanted term is missing. So the reader must still check each result.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

namespace coxswain::store {

struct Entry;

using Terms = std::vector<std::uint32_t>;

struct Sieve {
  // Appends the terms of an entry. All sieves that can see an entry must give it the same terms.
  std::function<void(const Entry&, Terms&)> describe;
  // A wanted entry has at least one term of each list.
  std::vector<Terms> wanted;
};

}  // namespace coxswain::store
