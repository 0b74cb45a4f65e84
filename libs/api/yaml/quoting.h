// The rules for characters and quotes that the writers of YAML and KYAML share. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace coxswain::yaml {

struct Character {
  std::uint32_t code = 0;
  std::size_t bytes = 1;
};

// The text is valid UTF-8, because external input is validated before it enters a json::Value.
inline Character character_at(std::string_view text, std::size_t at) {
  const auto first = static_cast<unsigned char>(text[at]);
  const std::size_t bytes = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
  if (bytes == 1 || at + bytes > text.size()) return {first, 1};
  std::uint32_t code = first & (0xffu >> (bytes + 1));
  for (std::size_t i = 1; i < bytes; ++i)
    code = (code << 6) | (static_cast<unsigned char>(text[at + i]) & 0x3fu);
  return {code, bytes};
}

// Whether a character may be written without an escape. Line separators are left out: they would begin a
// line.
inline bool is_printable(std::uint32_t code) {
  return code == '\n' || (code >= 0x20 && code < 0x7f) ||
         (code >= 0xa0 && code < 0xfffe && code != 0xfeff && code != 0x2028 && code != 0x2029);
}

// Whether all YAML parsers read this text as a string if it has no quotes.
bool reads_as_string(std::string_view text);

// The escape sequence for a character in double quotes: \n, \x7F.
std::string escaped(std::uint32_t code);

}  // namespace coxswain::yaml
