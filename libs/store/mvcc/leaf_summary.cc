#include "libs/store/mvcc/leaf_summary.h"

#include <algorithm>
#include <bit>

#include "libs/common/base/check.h"
#include "libs/common/base/prefetch.h"

namespace coxswain::store {
namespace {

struct TermRow {
  SieveTerm term = 0;
  std::uint64_t mask = 0;  // the bits of the entries that have the term
  bool operator<(const TermRow& other) const { return term < other.term; }
};

std::uint64_t mask_of_bit(std::uint64_t bit) { return std::uint64_t{1} << bit; }

// Half of the memory is enough for a term that only one entry has, such as its name.
SieveTerm packed(const TermRow& row) { return row.term | static_cast<SieveTerm>(std::countr_zero(row.mask)); }
TermRow unpacked(SieveTerm single) { return {single & kTermBits, mask_of_bit(single & ~kTermBits)}; }

// Neighbours mostly have the same terms in the same order. Combining them here leaves few rows to sort.
// `last` has the index of the latest row for each position in `terms`.
void add_rows(const SieveTerms& terms, std::uint64_t mask, std::vector<std::size_t>& last,
              std::vector<TermRow>& rows) {
  for (std::size_t i = 0; i < terms.size(); ++i) {
    const SieveTerm term = terms[i] & kTermBits;
    if (i == last.size() || rows[last[i]].term != term) {
      (i == last.size() ? last.emplace_back() : last[i]) = rows.size();
      rows.push_back({term, 0});
    }
    rows[last[i]].mask |= mask;
  }
}

}  // namespace

struct LeafSummary::Table {
  std::int64_t edition = 0;
  std::uint64_t described = 0;  // the entries for which the table was made
  std::uint64_t oversized = 0;  // those with too many terms, which have no rows
  std::vector<TermRow> shared;  // sorted
  SieveTerms singles;           // sorted and packed

  // Adds the rows of the entries in `kept` to the sorted `rows`.
  void merge_into(std::vector<TermRow>& rows, std::uint64_t kept) const {
    rows.reserve(rows.size() + shared.size() + singles.size());
    const auto merge = [&](const auto& part, auto row_of) {
      const auto before = std::ssize(rows);
      for (const auto& each : part) {
        const TermRow row = row_of(each);
        if ((row.mask & kept) != 0) rows.push_back({row.term, row.mask & kept});
      }
      std::inplace_merge(rows.begin(), rows.begin() + before, rows.end());
    };
    merge(shared, [](const TermRow& row) { return row; });
    merge(singles, [](SieveTerm single) { return unpacked(single); });
  }

  // `rows` is sorted, and may repeat a term.
  void fill(const std::vector<TermRow>& rows) {
    singles.reserve(rows.size());
    for (auto at = rows.begin(); at != rows.end();) {
      TermRow row = *at;
      while (++at != rows.end() && at->term == row.term) row.mask |= at->mask;
      (row.mask & (row.mask - 1)) == 0 ? singles.push_back(packed(row)) : shared.push_back(row);
    }
    singles.shrink_to_fit();
    shared.shrink_to_fit();
  }

  // Returns the entries that have one of the terms. Clients choose the size of the set, so the cost must be
  // bounded by the size of the table.
  std::uint64_t having(const TermSet& set) const {
    constexpr std::size_t kRowsPerSearch = 32;
    constexpr std::size_t kMostPrefetched = 1024;
    if (set.terms().empty()) return 0;
    prefetch(singles.data(), std::min(singles.size() * sizeof(SieveTerm), kMostPrefetched));
    std::uint64_t mask = 0;
    if (set.terms().size() * kRowsPerSearch > shared.size() + singles.size()) {
      for (const TermRow& row : shared) mask |= set.contains(row.term) ? row.mask : 0;
      for (const SieveTerm single : singles) mask |= set.contains(single) ? unpacked(single).mask : 0;
      return mask;
    }
    for (const SieveTerm term : set.terms()) {
      const auto row = std::lower_bound(shared.begin(), shared.end(), TermRow{term, 0});
      if (row != shared.end() && row->term == term) {
        mask |= row->mask;
        continue;
      }
      const auto single = std::lower_bound(singles.begin(), singles.end(), term);
      if (single != singles.end() && unpacked(*single).term == term) mask |= unpacked(*single).mask;
    }
    return mask;
  }
};

void LeafSummary::insert(std::size_t position) {
  std::copy_backward(bits_.begin() + position, bits_.end() - 1, bits_.end());
  bits_[position] = kUnknown;
}

void LeafSummary::replace(std::size_t position) {
  if (bits_[position] != kUnknown) used_ &= ~mask_of_bit(bits_[position]);
  bits_[position] = kUnknown;
}

void LeafSummary::erase(std::size_t position) {
  replace(position);
  std::copy(bits_.begin() + position + 1, bits_.end(), bits_.begin() + position);
  bits_.back() = kUnknown;
}

LeafSummary LeafSummary::split_off(std::size_t position) {
  LeafSummary right;
  right.table_ = table_;
  right.used_ = used_;
  std::copy(bits_.begin() + position, bits_.end(), right.bits_.begin());
  for (std::size_t i = position; i < bits_.size(); ++i) replace(i);
  right.used_ &= ~used_;
  return right;
}

bool LeafSummary::serves(const Sieve& sieve) const {
  return table_ != nullptr && table_->edition == sieve.edition;
}

bool LeafSummary::is_stale(std::size_t entries, std::size_t tolerated, const Sieve& sieve) const {
  if (!serves(sieve)) return entries > tolerated;
  const int known = std::popcount(used_);
  return entries > static_cast<std::size_t>(known) + tolerated ||
         2 * known < std::popcount(table_->described);
}

void LeafSummary::refresh(std::span<const EntryPtr> entries, const Sieve& sieve) {
  COX_CHECK(entries.size() <= kMostEntries);
  if (!serves(sieve)) *this = LeafSummary();
  const std::uint64_t kept = used_;
  auto table = std::make_shared<Table>();
  std::vector<TermRow> rows;
  std::vector<std::size_t> last;
  SieveTerms terms;
  for (std::size_t i = 0; i < entries.size(); ++i) {
    constexpr std::size_t kAhead = 4, kFirstBytes = 384;
    if (i + kAhead < entries.size() && bits_[i + kAhead] == kUnknown)
      prefetch(entries[i + kAhead].get(), kFirstBytes);
    terms.clear();
    if (bits_[i] != kUnknown || !sieve.describe(*entries[i], terms)) continue;
    bits_[i] = static_cast<std::uint8_t>(std::countr_one(used_));
    const std::uint64_t mask = mask_of_bit(bits_[i]);
    used_ |= mask;
    if (terms.size() > kMostTerms)
      table->oversized |= mask;
    else
      add_rows(terms, mask, last, rows);
  }
  std::sort(rows.begin(), rows.end());
  if (table_ != nullptr) {
    table_->merge_into(rows, kept);
    table->oversized |= table_->oversized & kept;
  }
  table->fill(rows);
  table->edition = sieve.edition;
  table->described = used_;
  table_ = std::move(table);
}

std::uint64_t LeafSummary::candidates(std::size_t entries, const Sieve& sieve) const {
  if (!serves(sieve)) return ~std::uint64_t{0};
  std::uint64_t bits = used_;
  for (auto set = sieve.wanted.begin(); set != sieve.wanted.end() && bits != 0; ++set)
    bits &= table_->having(*set);
  if (bits != 0) bits &= ~table_->having(sieve.unwanted);
  bits |= table_->oversized & used_;
  if (bits == 0 && static_cast<std::size_t>(std::popcount(used_)) == entries) return 0;
  std::uint64_t positions = 0;
  for (std::size_t i = 0; i < entries; ++i) {
    if (bits_[i] == kUnknown || (bits & mask_of_bit(bits_[i])) != 0) positions |= mask_of_bit(i);
  }
  return positions;
}

}  // namespace coxswain::store
