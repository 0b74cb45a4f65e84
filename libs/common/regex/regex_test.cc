#include "libs/common/regex/regex.h"

#include <string>
#include <catch2/catch.hpp>

namespace coxswain {
namespace {

TEST_CASE("the syntax of a pattern can be checked without compiling it") {
  for (const char* pattern : {"", "^a+$", "(?i)\\pL{1000}"}) CHECK(Regex::has_valid_syntax(pattern));
  for (const char* pattern : {"(", "a)", "[a", "a{1001}", "\\p{None}"})
    CHECK_FALSE(Regex::has_valid_syntax(pattern));
}

TEST_CASE("a regular expression finds its matches") {
  const Regex digits = *Regex::compile("[0-9]+");
  CHECK(digits.search("a12"));
  CHECK_FALSE(digits.search("abc"));
  CHECK(digits.find("a12b3") == "12");
  CHECK(digits.find("a12b3", 3) == "3");
  CHECK(digits.find("a12b", 3).data() == nullptr);
  CHECK(Regex::compile("x*")->find({}).data() != nullptr);
}

TEST_CASE("too many repetitions are refused before RE2 reads the pattern") {
  std::string pattern;
  for (int i = 0; i < 40; ++i) pattern += "a{0,1000}b{1000}c{1000,}";
  CHECK_THAT(Regex::compile(pattern + "(").error().message, Catch::Contains("expression too large"));
  CHECK(Regex::compile(pattern.substr(0, 48)).ok());
  CHECK(Regex::compile_small(pattern.substr(0, 24)).ok());
  CHECK_FALSE(Regex::compile_small(pattern.substr(0, 48)).ok());
  CHECK_FALSE(Regex::compile_small(std::string(5'000, 'a')).ok());
}

TEST_CASE("a large class can be repeated often if that is the whole pattern") {
  const Regex word = *Regex::compile(R"(^([\pL\]]{2,1000})$)");
  CHECK(word.search("ü]"));
  CHECK_FALSE(word.search("ü"));
  CHECK_FALSE(word.search("a1"));
  CHECK(word.find(std::string(1'000, 'a')).size() == 1'000);
  CHECK(word.find(std::string(1'001, 'a')).data() == nullptr);
  for (const char* pattern : {"^\\pL{2,1}$", "^\\pL{1,1001}$", "^(\\pL{1,2}$"})
    CHECK_FALSE(Regex::compile(pattern).ok());
}

TEST_CASE("a regular expression does not backtrack") {
  CHECK_FALSE(Regex::compile("^(a+)+$")->search(std::string(10'000, 'a') + "b"));
}

TEST_CASE("a wrong regular expression gets the message of Go") {
  CHECK(Regex::compile("(a").error().message == "error parsing regexp: missing closing ): `(a`");
  CHECK(Regex::compile("a{1001}").error().message == "error parsing regexp: invalid repeat count: `{1001}`");
}

TEST_CASE("a pattern that is costly to parse is refused or reports a large size, even if it matches little") {
  const auto repeated = [](const std::string& part, int times) {
    std::string text;
    while (times-- > 0) text += part;
    return Regex::compile(text);
  };
  CHECK(repeated("\\pL{0}", 100)->size() >= 50'000);
  CHECK_FALSE(repeated("\\PL{0}", 101).ok());
  CHECK(repeated("\\\\p", 101).ok());
  CHECK_FALSE(repeated("a{0}", 20'000).ok());
}

// Such searches exceed their pattern's memory limit, or need RE2's reverse program.
TEST_CASE("patterns of all sizes find their match in a long text") {
  for (const std::size_t times : {10, 300, 700, 1000}) {
    const std::string wanted = "x" + std::string(times, 'a') + "y";
    const std::string text = std::string(20'000, 'a') + wanted + "a";
    const Regex regex = *Regex::compile("[wx][ab]{" + std::to_string(times) + "}y");
    CHECK(regex.search(text));
    CHECK(regex.find(text) == wanted);
  }
}

}  // namespace
}  // namespace coxswain
