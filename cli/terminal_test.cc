#include "cli/terminal.h"

#include <catch2/catch.hpp>

using namespace coxswain;

TEST_CASE("untrusted text cannot control the terminal") {
  struct Row {
    const char* why;
    std::string text;
    std::string shown;
  };
  const Row rows[] = {
      {"plain text stays", "web: \"ok\" é 日本 😀", "web: \"ok\" é 日本 😀"},
      {"lines and tabs stay", "a\n\tb", "a\n\tb"},
      {"colours, the window's title, the cursor", "\x1b[31mx\x1b]0;t\x07", "^[[31mx^[]0;t^G"},
      {"a line that is written over", "real\rfake", "real\\rfake"},
      {"backspace and delete", "a\b\x7f", "a^H^?"},
      {"the C1 form of ESC [",
       "\xc2\x9b"
       "31m",
       "\\u009b31m"},
      {"the same as a bare byte",
       "\x9b"
       "31m",
       "\\x9b31m"},
      {"text that runs backwards",
       "a\u202e"
       "b\u2066",
       "a\\u202eb\\u2066"},
      {"cut and overlong characters", "\xc3", "\\xc3"},
      {"an overlong slash", "\xc0\xaf", "\\xc0\\xaf"},
      {"a surrogate", "\xed\xa0\x80", "\\xed\\xa0\\x80"},
      {"a zero byte", std::string("a\0b", 3), "a^@b"},
  };
  for (const Row& row : rows) {
    INFO(row.why);
    CHECK(cli::printable(row.text) == row.shown);
  }
  CHECK(cli::printable_line("a\nb\tc") == "a\\nb\\tc");
  CHECK(cli::printable_cell("first\nsecond") == "first...");
  CHECK(cli::printable_cell("a\tb\x1b") == "a\\tb^[");
  CHECK(cli::display_width("é日x") == 3);
}
