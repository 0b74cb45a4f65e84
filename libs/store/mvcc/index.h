// The ordered index of keys to their current versions: a persistent B+tree. Copying it is O(1) and gives a
// snapshot that later writes to the original never touch: a writer copies the few nodes on its path that a
// snapshot still shares, and changes the other nodes in place. Sums in the nodes give the number and the
// bytes of the entries of a prefix in O(log n).
//
// Threads: one Index object is not synchronised; copies of it may be used and dropped by other threads.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "libs/store/store.h"

namespace coxswain::store {

// Estimates the memory of a key and its value, including the index entry and derived data.
constexpr std::uint64_t bytes_in_memory(std::size_t key_bytes, std::size_t value_bytes) {
  return key_bytes + value_bytes + 200;
}
inline std::uint64_t bytes_in_memory(const Entry& entry) {
  return bytes_in_memory(entry.key.size(), entry.value.size());
}

class Index {
 public:
  Index() = default;
  Index(const Index& other);
  Index(Index&& other) noexcept;
  Index& operator=(Index other) noexcept;
  ~Index();

  EntryPtr find(std::string_view key) const;
  void put(EntryPtr entry);          // inserts or replaces
  bool erase(std::string_view key);  // returns false if the key was absent
  std::int64_t size() const;
  std::int64_t rank(std::string_view key) const;  // how many keys are smaller
  std::int64_t count_prefix(std::string_view prefix) const;
  std::uint64_t bytes() const;  // bytes_in_memory() of all entries
  std::uint64_t bytes_of_prefix(std::string_view prefix) const;
  // This is cheaper than counting the keys. It matters because admission lists several resources for each
  // write, and most of these lists are empty.
  bool contains_prefix(std::string_view prefix) const;
  // Visits the keys >= `from` in order, until `visit` returns false.
  void scan(std::string_view from, const std::function<bool(const EntryPtr&)>& visit) const;

  // Like scan(), for the ranks from `first` up to but not including `end`. It skips entries that `sieve`
  // rules out.
  void sift(std::int64_t first, std::int64_t end, const Sieve& sieve,
            const std::function<bool(const EntryPtr&)>& visit) const;

  struct Node;  // private to index.cc

 private:
  Node* root_ = nullptr;  // this object owns one reference
};

// The smallest string greater than every string with this prefix; empty: there is none.
std::string prefix_end(std::string_view prefix);

inline bool has_prefix(std::string_view text, std::string_view prefix) {
  return text.size() >= prefix.size() && text.compare(0, prefix.size(), prefix) == 0;
}

}  // namespace coxswain::store
