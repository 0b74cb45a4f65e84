// What a leaf of the index knows about the terms of its entries (libs/store/sieve.h, decision 0107).
//
// Each described entry has one of 64 bits, and an immutable table has the bits of the entries with each term.
// Copies of a summary share the table. A write only forgets the bit of the changed entry, which is unknown
// until it is described again. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <span>

#include "libs/store/sieve.h"
#include "libs/store/store.h"

namespace coxswain::store {

class LeafSummary {
 public:
  static constexpr std::size_t kMostEntries = 64;  // a leaf has one more just before it splits

  LeafSummary() { bits_.fill(kUnknown); }

  // These follow the changes of the leaf. Entries that are appended to a leaf need no call.
  void insert(std::size_t position);
  void replace(std::size_t position);
  void erase(std::size_t position);
  LeafSummary split_off(std::size_t position);  // returns the summary of the entries from `position` on

  // Whether more than `tolerated` of the leaf's `entries` are unknown, or most of the table is obsolete.
  bool is_stale(std::size_t entries, std::size_t tolerated, const Sieve& sieve) const;
  // Describes the unknown entries of the leaf.
  void refresh(std::span<const EntryPtr> entries, const Sieve& sieve);
  // Returns a mask of the positions whose entries `sieve` may want.
  std::uint64_t candidates(std::size_t entries, const Sieve& sieve) const;

  struct Table;  // private to leaf_summary.cc

 private:
  static constexpr std::uint8_t kUnknown = 0xff;
  bool serves(const Sieve& sieve) const;

  std::shared_ptr<const Table> table_;
  std::uint64_t used_ = 0;                           // the bits in `bits_`
  std::array<std::uint8_t, kMostEntries + 1> bits_;  // for each position; kUnknown behind the last entry
};

}  // namespace coxswain::store
