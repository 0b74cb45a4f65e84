#include "libs/api/yaml/quoting.h"

#include <cstdio>
#include <utility>

#include "libs/api/yaml/yaml.h"

namespace coxswain::yaml {
namespace {

// YAML 1.1 parsers read digits separated by colons as a base-60 number: 12:30 is 750.
bool is_base_60(std::string_view text) {
  const auto digit = [](char c) { return c >= '0' && c <= '9'; };
  if (!text.empty() && (text[0] == '+' || text[0] == '-')) text.remove_prefix(1);
  if (text.empty() || !digit(text[0]) || !text.contains(':')) return false;
  std::size_t i = 0;
  while (i < text.size() && (digit(text[i]) || text[i] == '_')) ++i;
  while (i < text.size() && text[i] == ':') {
    std::size_t digits = 0;
    for (++i; i < text.size() && digit(text[i]) && digits < 2; ++i) ++digits;
    if (digits == 0 || (digits == 2 && text[i - 2] > '5')) return false;
  }
  if (i < text.size() && text[i] == '.') {
    for (++i; i < text.size() && (digit(text[i]) || text[i] == '_');) ++i;
  }
  return i == text.size();
}

}  // namespace

bool reads_as_string(std::string_view text) {
  return resolve_scalar(text).is_string() && !is_timestamp(text) && !is_infinite_or_nan(text) &&
         text != "<<" && !is_base_60(text);
}

std::string escaped(std::uint32_t code) {
  static constexpr std::pair<std::uint32_t, char> kShort[] = {
      {0, '0'},    {7, 'a'},   {8, 'b'},     {9, 't'},    {10, 'n'},   {11, 'v'},     {12, 'f'},    {13, 'r'},
      {0x1b, 'e'}, {'"', '"'}, {'\\', '\\'}, {0x85, 'N'}, {0xa0, '_'}, {0x2028, 'L'}, {0x2029, 'P'}};
  for (const auto& [known, letter] : kShort) {
    if (known == code) return {'\\', letter};
  }
  char text[12];
  std::snprintf(text, sizeof text, code <= 0xff ? "\\x%02X" : code <= 0xffff ? "\\u%04X" : "\\U%08X", code);
  return text;
}

}  // namespace coxswain::yaml
