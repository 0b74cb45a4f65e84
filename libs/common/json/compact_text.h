// Finds the parts of compact JSON text, as json::write() produces it, without parsing it. For any other text
// the results mean nothing, but nothing outside of the text is read.
#pragma once

#include <cstddef>
#include <string_view>

namespace coxswain::json {

// Searches from `at`. Returns the size of the text if there is no quote or backslash.
std::size_t next_quote_or_backslash(std::string_view text, std::size_t at);

// Returns the position after the object or list that begins at `at`.
std::size_t behind_container(std::string_view text, std::size_t at);

// Counts the members and elements at all levels. An empty object or list counts as if it had one.
std::size_t count_items(std::string_view text);

// The string that begins with the quote at `at`, as it is written.
inline std::string_view string_at(std::string_view text, std::size_t at) {
  std::size_t end = next_quote_or_backslash(text, at + 1);
  while (end < text.size() && text[end] != '"') end = next_quote_or_backslash(text, end + 2);
  return text.substr(at + 1, end - at - 1);
}

inline std::size_t behind_string(std::string_view text, std::size_t at) {
  return at + string_at(text, at).size() + 2;
}

// Returns the position of the comma or bracket that follows the value at `at`.
inline std::size_t behind_value(std::string_view text, std::size_t at) {
  while (at < text.size()) {
    const char c = text[at];
    if (c == ',' || c == '}' || c == ']') return at;
    if (c == '"')
      at = behind_string(text, at);
    else if (c == '{' || c == '[')
      at = text.substr(at).starts_with("{}") ? at + 2 : behind_container(text, at);
    else
      ++at;
  }
  return text.size();
}

// Calls `visit` with the positions of each member's name and value, until it returns false.
template <typename Visit>
void visit_members(std::string_view text, std::size_t object, Visit visit) {
  if (object >= text.size() || text[object] != '{') return;
  std::size_t at = object + 1;
  while (at < text.size() && text[at] == '"') {
    const std::size_t value = behind_string(text, at) + 1;
    if (value >= text.size() || !visit(at, value)) return;
    at = behind_value(text, value) + 1;
  }
}

// Returns the position of a member's value, or npos if there is no such member.
inline std::size_t find_member(std::string_view text, std::size_t object, std::string_view name) {
  std::size_t found = std::string_view::npos;
  visit_members(text, object, [&](std::size_t key, std::size_t value) {
    if (string_at(text, key) == name) found = value;
    return found == std::string_view::npos;
  });
  return found;
}

}  // namespace coxswain::json
