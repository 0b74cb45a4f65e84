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
// A trait is the hash of a label or field by which a selector can exclude an entry. A collision would hide
// entries, so traits have 64 bits and must use a secret key.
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
  // If this is set, the read returns no entries. It only fills the caches of the leaves for later reads. This
  // is called before each leaf that needs work, and ends the read by returning false.
  std::function<bool()> keeps_preparing{};
};

}  // namespace coxswain::store
