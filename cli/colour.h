// Colours for people. In a pipe or a file there are none, unless the user gives --color=always.
//
// The functions add colours to finished text, so that they never change its layout. Their results contain
// escape sequences: make the text printable first (terminal.h), and write the result with put().
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/command.h"

namespace coxswain::cli {

enum class Colour : std::uint8_t { kNone, kBold, kFaint, kRed, kGreen, kYellow, kBlue, kCyan };

// The flag --color=auto|always|never. It holds for the whole process. output_arguments() includes it.
Argument colour_argument();
bool stdout_is_terminal();
bool stderr_is_terminal();
// Like complain(), but only on a terminal, so that scripts see what they would see with kubectl.
void hint(std::string_view text);
// With --color=auto: whether standard output is a terminal, NO_COLOR is empty and TERM is not "dumb".
bool colours_are_on();

// Green for "Running", red for "CrashLoopBackOff", yellow for "Pending" and "1/2", and so on. Pure.
Colour colour_of_status(std::string_view word);

// These return the text unchanged while colours are off.
std::string painted(std::string_view text, Colour colour);
std::string painted_table(std::string_view table, bool has_header);  // the result of align()
std::string painted_document(std::string_view text);                 // YAML or indented JSON

}  // namespace coxswain::cli
