#include "libs/common/regex/regex.h"

#include <random>
#include <string>
#include <vector>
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

TEST_CASE("a large class can be repeated often") {
  const Regex word = *Regex::compile(R"(^([\pL\]]{2,1000})$)");
  CHECK(word.search("ü]"));
  CHECK_FALSE(word.search("ü"));
  CHECK_FALSE(word.search("a1"));
  CHECK(word.find(std::string(1'000, 'a')).size() == 1'000);
  CHECK(word.find(std::string(1'001, 'a')).data() == nullptr);
  for (const char* pattern : {"^\\pL{2,1}$", "^\\pL{1,1001}$", "^(\\pL{1,2}$"})
    CHECK_FALSE(Regex::compile(pattern).ok());
}

TEST_CASE("a large class is small wherever it is repeated") {
  const Regex name = *Regex::compile(R"(^[a-z][\p{L}\p{N}_-]{0,62}(\.\pL{1,1000})?$)");
  CHECK(name.size() < 6'000);
  CHECK(name.search("aü-٣.語"));
  CHECK(name.search(std::string(63, 'a')));
  CHECK_FALSE(name.search(std::string(64, 'a')));
  CHECK_FALSE(name.search("üa"));
  CHECK_FALSE(name.search("a€"));
  const Regex visible = *Regex::compile(R"([\p{L}\p{M}\p{S}\p{N}\p{P}]{1,128})");
  CHECK(visible.find(" é€ b") == "é€");
  CHECK(visible.find(" é€ b", 6) == "b");
  CHECK(visible.find(" \xff ") == "\xff");
  CHECK_FALSE(visible.search({}));
}

TEST_CASE("a pattern that is too large for both engines is refused") {
  CHECK_THAT(Regex::compile("(\\pL" + std::string(200, 'a') + "){1000}").error().message,
             Catch::Contains("expression too large"));
  std::string nested = std::string(900, '(') + "(\\pL" + std::string(50, 'a') + "){1000}";
  for (int i = 0; i < 900; ++i) nested += "b)?";
  CHECK_FALSE(Regex::compile(nested).ok());
}

TEST_CASE("a pattern may have hundreds of different classes") {
  std::string pattern = ".{1000}";
  for (int i = 1'000; i < 1'500; ++i) pattern += "|[" + std::to_string(i) + "a]b";
  CHECK(Regex::compile(pattern)->search("ab"));
}

std::string random_text(std::mt19937& random, const std::vector<const char*>& parts) {
  std::string text;
  for (auto count = random() % 9; count > 0; --count) text += parts[random() % parts.size()];
  return text;
}

TEST_CASE("the automaton finds the same matches as RE2") {
  const std::vector<const char*> parts = {
      "a",     "b",     "k",       "É",          "é",      ".",      "\\.",         "\\d",   "\\W",
      "\\x61", "\\141", "\\x{e9}", "\\p{Greek}", "[^a]",   "[]a]",   "[[:upper:]]", "[+-[]", "[\\d-a]",
      "(",     "(",     ")",       ")",          "(?:",    "(?i:",   "(?P<ims>",    "(?i)",  "(?-i)",
      "(?s)",  "(?m)",  "(?U)",    "|",          "|",      "*",      "+",           "?",     "*?",
      "{2}",   "{0}",   "{1,}",    "{0,2}",      "{1,2}?", "{",      "{01}",        "^",     "$",
      "\\A",   "\\z",   "\\b",     "\\Q.\\E",    "\\Q",    "(a|ab)", "(a*)",        "(|a)"};
  const std::vector<const char*> characters = {"a", "a", "b", "A",  "\u212a", "é", "É",
                                               "λ", "1", ".", "\n", "]",      "{"};
  std::mt19937 random(1);
  for (int round = 0; round < 1'500; ++round) {
    const std::string pattern = random_text(random, parts);
    const Result<Regex> small = Regex::compile(pattern);
    if (!small.ok()) continue;
    // The first alternative never matches, and is too large for RE2.
    const Regex large = *Regex::compile("~.{1000}|" + pattern);
    for (int i = 0; i < 20; ++i) {
      const std::string text = "a" + random_text(random, characters);
      const std::size_t from = random() % 2;
      const std::string_view wanted = small->find(text, from), found = large.find(text, from);
      if (found.data() != wanted.data() || found != wanted || large.search(text) != small->search(text))
        FAIL(pattern << " finds '" << found << "' instead of '" << wanted << "' in " << text);
    }
  }
}

TEST_CASE("classes have the names that Go gives them") {
  const auto found = [](const char* pattern) { return Regex::compile(pattern)->find("1aÉ語λ\u0378"); };
  CHECK(found(R"(\p{Letter}+)") == "aÉ語λ");
  CHECK(found(R"([\p{uppercase letter}\p{Other_Letter}]+)") == "É語");
  CHECK(found(R"(\P{^digit}\pl)") == "1a");
  CHECK(found(R"(\p{greek}|\p{Old_Italic})") == "λ");
  CHECK(found(R"(\p{ASCII}+)") == "1a");
  CHECK(found(R"([^\P{LC}]+)") == "aÉ");
  CHECK(found(R"([\P{ASCII}-]\p{Cn})") == "λ\u0378");
  CHECK(found(R"((?<all>\p{Assigned}+))") == "1aÉ語λ");
  CHECK(Regex::compile(R"(\Q\p{Letter}\E)")->search("\\p{Letter}"));
  CHECK(Regex::has_valid_syntax(R"(\p{Letter})"));
  CHECK_THAT(Regex::compile(R"(\p{IsLetter})").error().message, Catch::EndsWith("`\\p{IsLetter}`"));
  CHECK_THAT(Regex::compile(R"((\p{Letter})").error().message, Catch::EndsWith("`(\\p{Letter}`"));
}

TEST_CASE("a regular expression does not backtrack") {
  CHECK_FALSE(Regex::compile("^(\\pL{1,30})+$")->search(std::string(10'000, 'a') + "1"));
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
