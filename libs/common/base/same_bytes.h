// Compares names, which are short, without a call of memcmp. A write looks up hundreds of them.
#pragma once

#include <cstdint>
#include <cstring>
#include <string_view>

namespace coxswain {

// Of `size` bytes, which are at least those of one Word: the first Word and the last one, which may overlap.
template <typename Word>
bool same_ends(const char* a, const char* b, std::size_t size) {
  const auto word_at = [](const char* bytes) {
    Word word;
    std::memcpy(&word, bytes, sizeof word);
    return word;
  };
  const std::size_t last = size - sizeof(Word);
  return word_at(a) == word_at(b) && word_at(a + last) == word_at(b + last);
}

inline bool same_bytes(std::string_view a, std::string_view b) {
  const std::size_t size = a.size();
  if (size != b.size()) return false;
  if (size >= 8) return same_ends<std::uint64_t>(a.data(), b.data(), size) && (size <= 16 || a == b);
  if (size >= 4) return same_ends<std::uint32_t>(a.data(), b.data(), size);
  return size == 0 || (a[0] == b[0] && a[size / 2] == b[size / 2] && a[size - 1] == b[size - 1]);
}

}  // namespace coxswain
