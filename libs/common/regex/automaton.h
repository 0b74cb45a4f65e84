// Runs the patterns that are too large for RE2. RE2 works on bytes and copies a class for each repetition, so
// it needs 300,000 steps for `\pL{1,256}`. Here a step takes a whole character, and all copies share their
// class. A search follows all paths at the same time, so it never backtracks (Pike's algorithm).
#pragma once

#include <bitset>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coxswain::regex {

struct CharacterClass {
  std::function<bool(std::string_view character)> has;
  std::size_t size = 0;         // in the unit of Regex::size()
  std::bitset<128> ascii = {};  // the answers of has(), which the automaton fills in
};
// Compiles a pattern that matches one character.
using ClassCompiler = std::function<std::optional<CharacterClass>(const std::string& pattern)>;

class Automaton {
 public:
  // RE2 must have accepted the syntax of the pattern. The result is empty if the pattern is too large.
  static std::optional<Automaton> compile(std::string_view pattern, const ClassCompiler& compile_class);

  // These functions behave like those of Regex with the same names.
  bool search(std::string_view text) const;
  std::string_view find(std::string_view text, std::size_t from) const;
  std::size_t size() const { return steps_.size() + size_of_classes_; }

 private:
  class Builder;
  class Search;

  struct Step {
    enum class Op : std::uint8_t {
      kCharacter,  // `value` has the bytes of the character
      kClass,      // `value` is an index into classes_
      kAssertion,  // `value` is the letter that names it
      kJump,       // `value` is the distance to the target, also in the next two
      kPreferJump,
      kPreferNext,
      kMatch,
    };
    Op op = Op::kMatch;
    std::int32_t value = 0;
  };

  std::vector<Step> steps_;
  std::vector<CharacterClass> classes_;
  std::size_t size_of_classes_ = 0;
};

}  // namespace coxswain::regex
