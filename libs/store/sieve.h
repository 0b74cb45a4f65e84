// A filter hint that lets a range read skip entries that the caller would discard (decision 0053). The caller
// describes each entry with terms, such as the hashes of its labels. Each leaf of the index remembers which
// of its entries have which terms. The read may still return unwanted entries, so the caller must check them.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <functional>
#include <vector>

namespace coxswain::store {

struct Entry;

// A collision with an unwanted term would hide entries, so a term must be a hash with a secret key. Only the
// bits in kTermBits count, because the index uses the others.
using SieveTerm = std::uint64_t;
using SieveTerms = std::vector<SieveTerm>;
inline constexpr SieveTerm kTermBits = ~SieveTerm{63};
// An entry with more terms takes no memory in the index, and is never skipped.
inline constexpr std::size_t kMostTerms = 256;

class TermSet {
 public:
  explicit TermSet(SieveTerms terms = {})
      : sorted_(std::move(terms)), filter_(std::bit_ceil(64 * sorted_.size())) {
    for (SieveTerm& term : sorted_) filter_[place_of(term &= kTermBits)] = true;
    std::sort(sorted_.begin(), sorted_.end());
  }
  const SieveTerms& terms() const { return sorted_; }
  bool contains(SieveTerm term) const {
    return filter_[place_of(term)] && std::binary_search(sorted_.begin(), sorted_.end(), term & kTermBits);
  }

 private:
  std::size_t place_of(SieveTerm term) const { return (term >> 6) & (filter_.size() - 1); }

  SieveTerms sorted_;
  std::vector<bool> filter_;  // rules out most other terms without a search
};

struct Sieve {
  // Fills in the terms of an entry, and may stop after more than kMostTerms. Returns false if it cannot do
  // that at the moment. The entry is then not skipped, and a later read asks again.
  std::function<bool(const Entry&, SieveTerms&)> describe;
  // All sieves with the same edition that can see an entry must give it the same terms.
  std::int64_t edition = 0;
  // A wanted entry has at least one term of each set in `wanted`, and no term of `unwanted`.
  std::vector<TermSet> wanted{};
  TermSet unwanted{};
  // If this is set, the read returns no entries. It only describes entries for later reads. This is called
  // before each leaf that needs work, and ends the read by returning false.
  std::function<bool()> keeps_preparing{};

  bool skips_nothing() const { return wanted.empty() && unwanted.terms().empty(); }
};

}  // namespace coxswain::store
