// Validates, repairs and truncates UTF-8 text.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace coxswain {

// The length in bytes of the first character of `text`; 0 if the text is empty or does not start with valid
// UTF-8.
inline std::size_t utf8_character(std::string_view text) {
  if (text.empty()) return 0;
  const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
  const unsigned char lead = byte(0);
  if (lead < 0x80) return 1;
  const std::size_t size = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
  if (lead < 0xc2 || lead > 0xf4 || text.size() < size) return 0;
  for (std::size_t k = 1; k < size; ++k) {
    if ((byte(k) & 0xc0) != 0x80) return 0;
  }
  if (lead == 0xe0 && byte(1) < 0xa0) return 0;  // overlong
  if (lead == 0xed && byte(1) > 0x9f) return 0;  // surrogate
  if (lead == 0xf0 && byte(1) < 0x90) return 0;  // overlong
  if (lead == 0xf4 && byte(1) > 0x8f) return 0;  // above U+10FFFF
  return size;
}

// The number of characters in a text that is valid UTF-8.
inline std::size_t utf8_length(std::string_view text) {
  std::size_t length = 0;
  for (const char c : text) length += (c & 0xc0) != 0x80 ? 1 : 0;
  return length;
}

// Returns `text` with each invalid byte replaced by U+FFFD, as Go does when it writes JSON.
inline std::string utf8_repaired(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::size_t size = utf8_character(text);
    out += size == 0 ? std::string_view("\xef\xbf\xbd") : text.substr(0, size);
    text.remove_prefix(size == 0 ? 1 : size);
  }
  return out;
}

// The start of `text`: at most `max_bytes`, and whole characters only.
inline std::string_view utf8_start(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return text;
  while (max_bytes > 0 && (static_cast<unsigned char>(text[max_bytes]) & 0xc0) == 0x80) --max_bytes;
  return text.substr(0, max_bytes);
}

// Like utf8_start(), but returns the end of `text`.
inline std::string_view utf8_end(std::string_view text, std::size_t max_bytes) {
  if (text.size() <= max_bytes) return text;
  std::size_t from = text.size() - max_bytes;
  for (int i = 0; i < 3 && from < text.size() && (static_cast<unsigned char>(text[from]) & 0xc0) == 0x80; ++i)
    ++from;
  return text.substr(from);
}

}  // namespace coxswain
