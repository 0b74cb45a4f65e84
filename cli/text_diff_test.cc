#include "cli/text_diff.h"

#include <catch2/catch.hpp>

namespace coxswain::cli {
namespace {

// Each letter is a line. The result has no names, and a bar for each line break.
std::string diff_of_letters(std::string_view before, std::string_view after) {
  const auto lines = [](std::string_view letters) {
    std::string text;
    for (const char letter : letters) text += {letter, '\n'};
    return text;
  };
  std::string diff = unified_diff(lines(before), lines(after), "a", "b");
  std::ranges::replace(diff, '\n', '|');
  return diff.starts_with("--- a|+++ b|") ? diff.substr(12) : diff;
}

TEST_CASE("A unified diff has the hunks of diff -u") {
  CHECK(diff_of_letters("abc", "abc").empty());
  CHECK(diff_of_letters("", "").empty());
  CHECK(diff_of_letters("", "ab") == "@@ -0,0 +1,2 @@|+a|+b|");
  CHECK(diff_of_letters("a", "") == "@@ -1 +0,0 @@|-a|");
  CHECK(diff_of_letters("abcdefghi", "abcdXfghi") == "@@ -2,7 +2,7 @@| b| c| d|-e|+X| f| g| h|");
  CHECK(diff_of_letters("XabcdefY", "abcdef") == "@@ -1,8 +1,6 @@|-X| a| b| c| d| e| f|-Y|");
  CHECK(diff_of_letters("XabcdefgY", "abcdefg") ==
        "@@ -1,4 +1,3 @@|-X| a| b| c|@@ -6,4 +5,3 @@| e| f| g|-Y|");
  CHECK(diff_of_letters(std::string(1'500, 'a'), std::string(1'500, 'b')).size() == 22 + 3 * 3'000);
}

}  // namespace
}  // namespace coxswain::cli
