#include "cli/ui/text.h"

#include <catch2/catch.hpp>

namespace coxswain::cli::ui {

TEST_CASE("texts are measured in the cells of a terminal") {
  CHECK(cells_of("a日e\u0301") == 4);
  CHECK(fitted("ab", 4) == "ab  ");
  CHECK(fitted("日本語", 4) == "日… ");
  CHECK(wrapped("one two three four", 15) == std::vector<std::string_view>{"one two three ", "four"});
  CHECK(wrapped("", 15).size() == 1);
}

TEST_CASE("a line of a log loses its colours, and shows its other control characters") {
  CHECK(clean_line("\x1b[1;31ma\tb\x1b[0m\x1b]0;x\x07\r") == "a   b^[]0;x^G");
  CHECK(clean_line(std::string(20'000, 'x')) == std::string(16 * 1024, 'x') + "… (cut)");
}

TEST_CASE("the painter draws only changed lines, and passes on no control character") {
  Painter painter(false);
  std::vector<Line> lines = {{{"abcdefgh"}}, {{"\x1b[J", Colour::kRed}}};
  CHECK(painter.paint(lines, 5) == "\x1b[1H\x1b[0mabcde\x1b[0m\x1b[2H\x1b[0m^[[J\x1b[0m\x1b[K");
  CHECK(painter.paint(lines, 5).empty());
  lines[1] = {{"x", Colour::kNone, true}};
  CHECK(painter.paint(lines, 5) == "\x1b[2H\x1b[0;7mx\x1b[0m\x1b[K");
}

}  // namespace coxswain::cli::ui
