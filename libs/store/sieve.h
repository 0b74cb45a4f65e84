// A filter hint that lets a range read skip entries that the caller would discard (decision 0053). The caller
// describes each entry with search terms, such as the hashes of its labels. Each leaf of the index caches the
// terms of all its entries, and is skipped if it lacks a wanted term. Other leaves may still have unwanted
// entries, so the caller must check each result.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

namespace coxswain::store {

struct Entry;

using Terms = std::vector<std::uint32_t>;
// A collision of two traits would hide an entry. So they must be hashes with a secret key, and are wider than
// terms.
using Traits = std::vector<std::uint64_t>;

struct Sieve {
  // Appends the terms of an entry. All sieves that can see an entry must give it the same terms.
  std::function<void(const Entry&, Terms&)> describe;
  // A wanted entry has at least one term of each list.
  std::vector<Terms> wanted;
  // Like `describe`, but it may leave traits out.
  std::function<void(const Entry&, Traits&)> list_traits{};
  // A leaf is skipped if all of its entries share one of these traits.
  Traits unwanted{};
};

}  // namespace coxswain::store
