// Lines of text for the screen, and the bytes that draw them. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "cli/colour.h"

namespace coxswain::cli::ui {

struct Span {
  std::string text;
  Colour colour = Colour::kNone;
  bool inverse = false;
};
using Line = std::vector<Span>;

// A Chinese character takes two cells of a terminal, and an accent takes none.
std::size_t cells_of(std::string_view text);
std::size_t cells_of(const Line& line);
// The longest start of `text` that fits.
std::string_view start_of(std::string_view text, std::size_t cells);
// Pads the text with spaces, or cuts it and ends it with "…".
std::string fitted(std::string_view text, std::size_t cells);
// Divides a text into parts that fit, after a space if there is one near the end. Returns at least one part.
std::vector<std::string_view> wrapped(std::string_view text, std::size_t cells);
// Makes a line of a log or a document printable, drops its colours, expands its tabs, and cuts it at 16 KiB.
std::string clean_line(std::string_view raw);

// Remembers what the terminal shows.
class Painter {
 public:
  explicit Painter(bool colours) : colours_(colours) {}
  // Returns the bytes that redraw the changed lines. All escape sequences in them come from this function:
  // control characters in the lines are made visible.
  std::string paint(const std::vector<Line>& lines, std::size_t width);
  void forget() { shown_.clear(); }

 private:
  bool colours_;
  std::vector<std::string> shown_;
};

}  // namespace coxswain::cli::ui
