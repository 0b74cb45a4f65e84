// Makes text from a server safe to print. Other users write names and messages of objects: a control
// character in them could move the cursor, rename the window or hide a line. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace coxswain::cli {

// Control characters become visible: ESC is "^[", a carriage return "\r", bytes that are not valid UTF-8
// "\x9b", and characters that change the direction of the text "\u202e". Line breaks and tabs stay.
std::string printable(std::string_view text);

// For a cell of a table: the first line, and "..." when there are more.
std::string printable_cell(std::string_view text);

// For a single line: line breaks and tabs are made visible, too.
std::string printable_line(std::string_view text);

// The width of a text in a terminal: the number of its characters.
std::size_t display_width(std::string_view text);

}  // namespace coxswain::cli
