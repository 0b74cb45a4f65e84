// Finds the bytes that JSON writes with a backslash: quotes, backslashes and control characters.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace coxswain::json {

// How many bytes at the start of `text` need no escape. Most of a document is such text, so this looks at
// eight bytes at a time.
inline std::size_t bytes_before_escape(std::string_view text) {
  constexpr std::uint64_t kEachByte = 0x0101010101010101;
  // Not zero if a byte of the word is less than `limit`, which is at most 128.
  const auto any_below = [](std::uint64_t word, std::uint64_t limit) {
    return (word - kEachByte * limit) & ~word & (kEachByte * 0x80);
  };
  std::size_t at = 0;
  for (std::uint64_t word = 0; text.size() - at >= sizeof word; at += sizeof word) {
    std::memcpy(&word, text.data() + at, sizeof word);
    if ((any_below(word, 0x20) | any_below(word ^ (kEachByte * '"'), 1) |
         any_below(word ^ (kEachByte * '\\'), 1)) != 0)
      break;
  }
  while (at < text.size() && static_cast<unsigned char>(text[at]) >= 0x20 && text[at] != '"' &&
         text[at] != '\\')
    ++at;
  return at;
}

}  // namespace coxswain::json
