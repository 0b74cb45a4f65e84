// Prints JSON values as Go's package fmt prints them. Pure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/json/json.h"

namespace coxswain::cli {

// The verb %v: `map[a:1 b:[x y]]`, `1e+21`, `<nil>`.
std::string go_text(const json::Value& value);

// The verb %q: the text in double quotes, with Go's escapes.
std::string go_quoted(std::string_view text);

// Go's name for the type of a value.
const char* go_type(const json::Value& value);

// Sprintf. As in Go, a mistake shows in the result: `%!d(string=a)`. The result ends soon after `max_bytes`.
std::string go_printf(std::string_view format, std::span<const json::Value* const> arguments,
                      std::size_t max_bytes);

// The members of an object in the order of their keys; none for other values.
std::vector<const json::Member*> sorted_members(const json::Value& object);

// Decodes the first character of a text that is valid UTF-8 there.
char32_t first_character(std::string_view text);
std::string utf8_of(char32_t character);

}  // namespace coxswain::cli
