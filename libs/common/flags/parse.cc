#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <set>
#include <type_traits>

#include "libs/common/base/strings.h"
#include "libs/common/flags/syntax.h"

namespace coxswain::flags {
namespace {

using Outcome = Parsed::Outcome;

bool has(const std::vector<std::string>& words, const std::string& word) {
  return std::ranges::contains(words, word);
}

// Each assign() returns "" on success, and otherwise a description of the expected value.
std::string assign(const Flag& flag, const std::string& text, std::string* target) {
  if (!flag.one_of.empty() && !has(flag.one_of, text)) return "one of " + join(flag.one_of, ", ");
  *target = text;
  return "";
}

std::string assign(const Flag&, const std::string& text, bool* target) {
  *target = has(split("true t yes y on 1", ' '), to_lower(text));
  return *target || has(split("false f no n off 0", ' '), to_lower(text)) ? "" : "true or false";
}

template <typename Number>
std::string assign(const Flag& flag, const std::string& text, Number* target) {
  using Limits = std::numeric_limits<Number>;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), *target);
  const auto number = static_cast<long double>(*target);
  const bool is_number = error == std::errc() && end == text.data() + text.size() && std::isfinite(number);
  const auto between = [](auto least, auto most) {
    return "a number from " + std::to_string(least) + " to " + std::to_string(most);
  };
  if (flag.range && !(is_number && number >= flag.range->first && number <= flag.range->second))
    return between(flag.range->first, flag.range->second);
  if (Limits::is_integer && error == std::errc::result_out_of_range)
    return between(flag.positive ? 1 : Limits::min(), Limits::max());
  if (is_number && (number > 0 || !flag.positive)) return "";
  return std::string(Limits::is_integer ? "a whole number" : "a number") + (flag.positive ? " above 0"
                                                                            : Limits::is_signed
                                                                                ? ""
                                                                                : " of 0 or more");
}

template <typename T>
std::string assign(const Flag& flag, const std::string& text, std::vector<T>* target) {
  for (const std::string& part : split(text, flag.delimiter)) {
    if (part.empty() && flag.delimiter != '\0') continue;
    if (std::string expected = assign(flag, part, &target->emplace_back()); !expected.empty())
      return expected;
  }
  return "";
}

// "-" and negative numbers are values.
bool looks_like_flag(const std::string& word) {
  return word.size() > 1 && word[0] == '-' && (word[1] < '0' || word[1] > '9');
}

class Parser {
 public:
  Parser(const Syntax& program, const std::vector<std::string>& words) : words_(words) {
    out_.path = {&program};
  }

  Parsed run(const PresetsOf& presets) {
    bool flags_ended = false;
    while (next_ < words_.size() && out_.outcome != Outcome::kHelp) {
      const std::string& word = words_[next_++];
      if (flags_ended || !looks_like_flag(word))
        take_positional(word);
      else if (word == "--")
        flags_ended = !take_rest();
      else if (word[1] == '-')
        take_long_flag(word);
      else
        take_short_flags(word);
    }
    if (presets && out_.outcome == Outcome::kRun) take_presets(presets(out_));
    check_required();
    return out_;
  }

 private:
  const Syntax& command() const { return *out_.path.back(); }

  void report(Outcome outcome, std::string problem = {}) {
    if (out_.outcome != Outcome::kRun && outcome != Outcome::kHelp) return;
    out_.outcome = outcome;
    out_.problem = std::move(problem);
  }

  const Syntax* find_command(const std::string& word) const {
    for (const Syntax& below : command().commands)
      if (below.name == word) return &below;
    return nullptr;
  }

  // Returns null, and reports the outcome, for unknown flags and for the built-in ones.
  const Flag* find_flag(const std::string& spelling) {
    for (auto syntax = out_.path.rbegin(); syntax != out_.path.rend(); ++syntax) {
      for (const Flag& flag : (*syntax)->flags)
        if (has(flag.spellings(), spelling)) return &flag;
      if (!(*syntax)->inherits_flags) break;
    }
    if (spelling == "-h" || spelling == "--help")
      report(Outcome::kHelp);
    else if (spelling == "--version" && !command().version.empty())
      report(Outcome::kVersion);
    else
      report(Outcome::kUnknownWord, spelling);
    return nullptr;
  }

  static bool needs_value(const Flag& flag) { return !flag.is_switch() && flag.without_value.empty(); }

  void take_positional(const std::string& word) {
    const Syntax* below = find_command(word);
    // After an unknown command, later words are not treated as subcommands, so the path ends at its parent.
    const bool is_lost = out_.outcome == Outcome::kUnknownWord && !looks_like_flag(out_.problem);
    if (below != nullptr && !is_lost) return out_.path.push_back(below);
    for (const Flag& flag : command().flags)
      if (flag.is_positional() && (flag.is_list() || !given_.contains(&flag)))
        return set(flag, flag.name, word);
    report(Outcome::kUnknownWord, word);
  }

  // A list with the name "--" gets all words after "--". Returns false if the command has no such list.
  bool take_rest() {
    const auto rest = std::ranges::find(command().flags, "--", &Flag::name);
    if (rest == command().flags.end()) return false;
    while (next_ < words_.size()) set(*rest, rest->name, words_[next_++]);
    return true;
  }

  void take_long_flag(const std::string& word) {
    const std::size_t equals = word.find('=');
    std::string spelling = word.substr(0, equals);
    std::ranges::replace(spelling, '_', '-');  // as in the programs of Kubernetes
    if (const Flag* flag = find_flag(spelling))
      take_values(*flag, spelling, equals == std::string::npos ? nullptr : &word[equals + 1]);
  }

  // "-Aw" is "-A -w", and "-owide" and "-o=wide" are "-o wide".
  void take_short_flags(const std::string& word) {
    for (std::size_t at = 1; at < word.size(); ++at) {
      const std::string spelling = {'-', word[at]};
      const Flag* flag = find_flag(spelling);
      if (flag == nullptr) return;
      if (word[at + 1] == '=') return take_values(*flag, spelling, &word[at + 2]);
      if (needs_value(*flag) && at + 1 < word.size()) return take_values(*flag, spelling, &word[at + 1]);
      take_values(*flag, spelling, nullptr);
    }
  }

  // `attached` is the value in the same word as the flag, or null.
  void take_values(const Flag& flag, const std::string& spelling, const char* attached) {
    // In --dry-run=$MODE or --cascade=$MODE, an empty value is a mistake, and no meaning is safe for it.
    if (attached != nullptr && *attached == '\0' && !flag.without_value.empty())
      report(Outcome::kInvalid, spelling + " needs a value after =");
    else if (attached != nullptr)
      set(flag, spelling, attached);
    else if (!needs_value(flag))
      set(flag, spelling, flag.is_switch() ? "true" : flag.without_value);
    else if (next_ < words_.size())
      set(flag, spelling, words_[next_++]);
    else
      report(Outcome::kInvalid, spelling + " needs a value");
    if (flag.is_switch() && has(split(flag.name, ','), "!" + spelling)) *std::get<bool*>(flag.target) ^= true;
    while (flag.is_list() && !flag.one_value && list_continues()) set(flag, spelling, words_[next_++]);
  }

  // Flags are compared by their targets, because a program and its subcommand can have the same flag.
  void take_presets(const std::vector<Preset>& presets) {
    const std::set<const Flag*> typed = given_;
    for (const Preset& preset : presets) {
      const std::string spelling = "--" + preset.name;
      const Flag* flag = find_flag(spelling);
      if (flag == nullptr) {
        out_.outcome = Outcome::kInvalid;
        out_.problem = "`" + out_.command() + "` has no flag " + spelling;
      } else if (!std::ranges::contains(typed, flag->target, &Flag::target)) {
        if (!flag->is_list()) given_.erase(flag);  // a later preset replaces an earlier one
        take_values(*flag, spelling, preset.value.c_str());
      }
      if (out_.outcome == Outcome::kRun) continue;
      out_.problem += "; correct this option in " + preset.source;
      return;
    }
  }

  // A list leaves the last words to the required positional arguments.
  bool list_continues() const {
    std::size_t missing = 0;
    for (const Flag& flag : command().flags) missing += flag.is_positional() && is_missing(flag);
    return next_ + missing < words_.size() && !looks_like_flag(words_[next_]) && !find_command(words_[next_]);
  }

  void set(const Flag& flag, const std::string& spelling, const std::string& text) {
    const bool is_first = given_.insert(&flag).second;
    if (!is_first && needs_value(flag) && !flag.is_list())
      return report(Outcome::kInvalid, spelling + " is given more than once");
    const std::string expected = std::visit(
        [&](auto* target) {
          if (is_first) *target = {};  // a list replaces its default
          return assign(flag, text, target);
        },
        flag.target);
    if (!expected.empty())
      report(Outcome::kInvalid, spelling + " must be " + expected + ", got \"" + text + "\"");
  }

  bool is_missing(const Flag& flag) const { return flag.required && !given_.contains(&flag); }

  void check_required() {
    for (const Syntax* syntax : out_.path)
      for (const Flag& flag : syntax->flags)
        if (is_missing(flag)) report(Outcome::kInvalid, flag.spellings().back() + " is required");
    if (command().needs_command) report(Outcome::kInvalid, "a subcommand is required");
  }

  const std::vector<std::string>& words_;
  std::size_t next_ = 0;
  std::set<const Flag*> given_;
  Parsed out_;
};

}  // namespace

bool Flag::is_list() const {
  return std::holds_alternative<std::vector<std::string>*>(target) ||
         std::holds_alternative<std::vector<std::uint16_t>*>(target);
}

std::vector<std::string> Flag::spellings() const {
  std::string names = name;
  std::erase(names, '!');
  return split(names, ',');
}

std::string Parsed::command(std::size_t from) const {
  std::string out;
  for (std::size_t i = from; i < path.size(); ++i) out += (i == from ? "" : " ") + path[i]->name;
  return out;
}

Parsed parse(const Syntax& program, const std::vector<std::string>& words, const PresetsOf& presets) {
  return Parser(program, words).run(presets);
}

}  // namespace coxswain::flags
