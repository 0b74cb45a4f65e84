#include "cli/ui/keys.h"

#include <catch2/catch.hpp>

namespace coxswain::cli::ui {

TEST_CASE("the bytes of a terminal become keys, wherever they are divided") {
  const std::pair<std::string, std::string> cases[] = {
      {"aé語", "a é 語 "},
      {"\r\t\x7f\x04", "enter tab backspace ctrl-d "},
      {"\x1b[A\x1bOB\x1b[5~\x1b[4~", "up down pgup end "},
      {"\x1b", "esc "},
      {"\x1b\x1b[Aq", "esc up q "},
      {"\x1b[1;5C\x1b[15~x", "x "},  // no part of an unknown sequence acts as a key
      {"\xff\xc3"
       "x",
       "x "},
      {"\x1b[200~a\x04\ry\x1b[201~b", "(a) (y) b "},
      {"a\x1b]52;;ry\x07", "a "},  // no report of the terminal acts as keys
      {"\x1bP>|tmux 3.3a\x1b\\", ""},
      {"\x1b[Mry!", ""},
      {"\x9dry\x9c", ""},
      {"\xc2\x9dry", ""},
      {"ĝy", "ĝ y "},  // its second byte is 0x9d
  };
  for (const auto& [bytes, wanted] : cases) {
    for (const std::size_t step : {std::size_t{1}, bytes.size()}) {
      KeyReader reader;
      std::string names;
      const auto add = [&](const std::vector<Key>& keys) {
        for (const Key& key : keys) names += key.is_pasted ? "(" + key.name + ") " : key.name + " ";
      };
      for (std::size_t at = 0; at < bytes.size(); at += step) add(reader.feed(bytes.substr(at, step)));
      if (reader.is_waiting()) add(reader.flush());
      CHECK(names == wanted);
    }
  }
}

}  // namespace coxswain::cli::ui
