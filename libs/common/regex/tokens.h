// Splits a regular expression in the syntax of Go into its parts. RE2 decides whether the syntax is valid, so
// these functions take any text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace coxswain::regex {

struct Token {
  enum class Kind : std::uint8_t {
    kCharacter,   // one character that stands for itself
    kQuoteMark,   // \Q or \E
    kClass,       // something else that matches one character, such as `.`, `[a-z]`, `\pL` or `\x41`
    kAssertion,   // ^, $, \A, \z, \b or \B
    kRepetition,  // with its `?` if it is lazy
    kOpen,        // `(`, `(?i:` or `(?P<name>`
    kFlags,       // `(?i)`
    kBar,
    kClose,
  };
  static constexpr int kEndless = -1;

  Kind kind = Kind::kCharacter;
  std::string_view text;
  int least = 0, most = kEndless;  // the counts of a repetition
};

// Reads the tokens of a pattern from left to right. Together, their texts are the pattern.
class Tokens {
 public:
  explicit Tokens(std::string_view pattern) : rest_(pattern) {}
  bool at_end() const { return rest_.empty(); }
  Token next();

 private:
  std::string_view rest_;
  bool is_quoted_ = false;
};

// Rewrites what Go knows and RE2 does not: `(?<name>`, and class names such as `\p{Letter}`.
std::string in_syntax_of_re2(std::string_view pattern);

}  // namespace coxswain::regex
