// Finds the bytes that JSON writes with a backslash: quotes, backslashes and control characters.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

namespace coxswain::json {

// Whether one of the eight bytes of `word` needs an escape.
constexpr bool has_escape(std::uint64_t word) {
  constexpr std::uint64_t kEachByte = 0x0101010101010101;
  // Not zero if a byte of the word is less than `limit`, which is at most 128.
  const auto any_below = [](std::uint64_t bytes, std::uint64_t limit) {
    return (bytes - kEachByte * limit) & ~bytes & (kEachByte * 0x80);
  };
  return (any_below(word, 0x20) | any_below(word ^ (kEachByte * '"'), 1) |
          any_below(word ^ (kEachByte * '\\'), 1)) != 0;
}

// Returns the position of the first of 16 bytes that needs an escape, or 16. The compiler uses the vector
// instructions of the processor.
inline std::size_t first_escape_in_16(const char* text) {
  using Bytes [[gnu::vector_size(16)]] = unsigned char;
  Bytes bytes;
  std::memcpy(&bytes, text, sizeof bytes);
  const auto found = (bytes < 0x20) | (bytes == '"') | (bytes == '\\');
  std::uint64_t halves[2];
  std::memcpy(halves, &found, sizeof halves);
  if ((halves[0] | halves[1]) == 0) return 16;
  const std::uint64_t half = halves[0] != 0 ? halves[0] : halves[1];
  const int bits =
      std::endian::native == std::endian::little ? std::countr_zero(half) : std::countl_zero(half);
  return (halves[0] != 0 ? 0 : 8) + static_cast<std::size_t>(bits) / 8;
}

// How many bytes at the start of `text` need no escape. Most of a document is such text, so this looks at
// many bytes at a time. The last word may overlap the previous word.
inline std::size_t bytes_before_escape(std::string_view text) {
  const auto load = [&]<typename Word>(Word word, std::size_t from) {
    std::memcpy(&word, text.data() + from, sizeof word);
    return std::uint64_t{word};
  };
  const std::size_t size = text.size();
  std::size_t at = 0;
  if (size >= 8) {
    for (; size - at > 16; at += 16) {
      if (const std::size_t plain = first_escape_in_16(text.data() + at); plain < 16) return at + plain;
    }
    while (size - at > 8 && !has_escape(load(std::uint64_t{}, at))) at += 8;
    if (size - at <= 8 && !has_escape(load(std::uint64_t{}, size - 8))) return size;
  } else if (size >= 4 && !has_escape(load(std::uint32_t{}, 0) << 32 | load(std::uint32_t{}, size - 4))) {
    return size;
  }
  while (at < size && static_cast<unsigned char>(text[at]) >= 0x20 && text[at] != '"' && text[at] != '\\')
    ++at;
  return at;
}

}  // namespace coxswain::json
