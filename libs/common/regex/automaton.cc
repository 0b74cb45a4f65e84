#include "libs/common/regex/automaton.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <utility>

#include "libs/common/base/utf8.h"
#include "libs/common/regex/tokens.h"

namespace coxswain::regex {
namespace {

constexpr std::size_t kMaxSize = 100'000;
// Each group and repetition writes the steps of its contents again, so deep nesting takes quadratic time.
constexpr std::size_t kMaxWrittenSteps = 1'000'000;

struct Flags {
  bool ignores_case = false, multiline = false, dot_takes_newline = false, lazy = false;
};

// Applies a token such as `(?i-s:` to `flags`.
Flags changed_flags(Flags flags, std::string_view token) {
  if (token.ends_with('>')) return flags;  // a group with a name
  bool on = true;
  for (const char c : token) {
    if (c == '-') on = false;
    if (c == 'i') flags.ignores_case = on;
    if (c == 'm') flags.multiline = on;
    if (c == 's') flags.dot_takes_newline = on;
    if (c == 'U') flags.lazy = on;
  }
  return flags;
}

std::int32_t packed(std::string_view character) {
  std::uint32_t bytes = 0;
  for (const unsigned char byte : character) bytes = bytes << 8 | byte;
  return static_cast<std::int32_t>(bytes);
}

bool is_word_at(std::string_view text, std::size_t at) {
  return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
}

// Here, ^ and $ are the start and the end of a line.
bool assertion_holds(std::int32_t letter, std::string_view text, std::size_t at) {
  if (letter == 'A' || letter == '^') return at == 0 || (letter == '^' && text[at - 1] == '\n');
  if (letter == 'z' || letter == '$') return at == text.size() || (letter == '$' && text[at] == '\n');
  return ((at > 0 && is_word_at(text, at - 1)) != is_word_at(text, at)) == (letter == 'b');
}

}  // namespace

// Jumps are relative, so the steps of a part of the pattern can be copied and moved.
class Automaton::Builder {
 public:
  explicit Builder(const ClassCompiler& compile_class) : compile_class_(compile_class) {}

  std::optional<Automaton> build(std::string_view pattern) {
    groups_.emplace_back();
    for (Tokens tokens(pattern); !tokens.at_end();) {
      if (!add(tokens.next()) || groups_.empty() || is_too_large()) return std::nullopt;
    }
    close_group();
    steps_.push_back({Op::kMatch});
    steps_.shrink_to_fit();
    return std::move(made_);
  }

 private:
  using Op = Step::Op;

  struct Group {
    Flags flags;
    std::size_t start = 0, branch = 0;    // where the group and its latest alternative begin
    std::vector<std::size_t> exits = {};  // the jumps at the ends of the other alternatives
  };

  bool is_too_large() const { return made_.size() > kMaxSize || written_ > kMaxWrittenSteps; }
  std::int32_t distance_to_end(std::size_t from) const {
    return static_cast<std::int32_t>(steps_.size() - from);
  }

  bool add(const Token& token) {
    Flags& flags = groups_.back().flags;
    switch (token.kind) {
      case Token::Kind::kCharacter:
        // In ASCII, only letters have a second case. The other characters could need an escape in a class.
        if (flags.ignores_case &&
            (token.text.size() > 1 || std::isalpha(static_cast<unsigned char>(token.text[0])) != 0))
          return add_class(token.text, flags);
        return add_step({Op::kCharacter, packed(token.text)});
      case Token::Kind::kClass:
        return token.text != "\\C" && add_class(token.text, flags);  // RE2's \C takes one byte
      case Token::Kind::kAssertion:
        if (token.text.size() > 1 || flags.multiline) return add_step({Op::kAssertion, token.text.back()});
        return add_step({Op::kAssertion, token.text == "^" ? 'A' : 'z'});
      case Token::Kind::kRepetition:
        repeat(token.least, token.most, (token.text.size() > 1 && token.text.ends_with('?')) != flags.lazy);
        break;
      case Token::Kind::kOpen:
        groups_.push_back({changed_flags(flags, token.text), steps_.size(), steps_.size()});
        break;
      case Token::Kind::kFlags:
        flags = changed_flags(flags, token.text);
        break;
      case Token::Kind::kBar:
        begin_alternative();
        break;
      case Token::Kind::kClose:
        close_group();
        break;
      case Token::Kind::kQuoteMark:
        break;
    }
    return true;
  }

  bool add_step(Step step) {
    last_ = steps_.size();
    steps_.push_back(step);
    return true;
  }

  bool add_class(std::string_view text, const Flags& flags) {
    const std::string pattern = std::string(flags.ignores_case ? "(?i)" : "") +
                                (flags.dot_takes_newline ? "(?s)" : "") + std::string(text);
    const auto [known, is_new] = places_.try_emplace(pattern, static_cast<std::int32_t>(places_.size()));
    if (is_new) {
      std::optional<CharacterClass> made = compile_class_(pattern);
      if (!made) return false;
      for (std::size_t c = 0; c < made->ascii.size(); ++c)
        made->ascii[c] = made->has(std::string(1, static_cast<char>(c)));
      made_.size_of_classes_ += made->size;
      made_.classes_.push_back(*std::move(made));
    }
    return add_step({Op::kClass, known->second});
  }

  void begin_alternative() {
    Group& group = groups_.back();
    written_ += steps_.size() - group.branch;
    const Step fork{Op::kPreferNext, distance_to_end(group.branch) + 2};
    steps_.insert(steps_.begin() + static_cast<std::ptrdiff_t>(group.branch), fork);
    group.exits.push_back(steps_.size());
    steps_.push_back({Op::kJump});
    last_ = group.branch = steps_.size();
  }

  void close_group() {
    for (const std::size_t exit : groups_.back().exits) steps_[exit].value = distance_to_end(exit);
    last_ = groups_.back().start;
    groups_.pop_back();
  }

  // `x{2,4}` becomes `xx(x(x)?)?`, `x{2,}` becomes `xx+`, and `x*` becomes `(x+)?`.
  void repeat(int least, int most, bool is_lazy) {
    const std::vector<Step> body(steps_.begin() + static_cast<std::ptrdiff_t>(last_), steps_.end());
    const int copies = most == Token::kEndless ? std::max(least, 1) : most;
    steps_.resize(last_);
    std::vector<std::size_t> exits;
    for (int i = 0; i < copies && !is_too_large(); ++i) {
      if (i >= least) {
        exits.push_back(steps_.size());
        steps_.push_back({is_lazy ? Op::kPreferJump : Op::kPreferNext});
      }
      steps_.insert(steps_.end(), body.begin(), body.end());
      written_ += body.size() + 1;
    }
    if (most == Token::kEndless)
      steps_.push_back(
          {is_lazy ? Op::kPreferNext : Op::kPreferJump, -static_cast<std::int32_t>(body.size())});
    for (const std::size_t exit : exits) steps_[exit].value = distance_to_end(exit);
  }

  const ClassCompiler& compile_class_;
  Automaton made_;
  std::vector<Step>& steps_ = made_.steps_;
  std::vector<Group> groups_;
  std::map<std::string, std::int32_t> places_;  // the indexes of the classes, by their patterns
  std::size_t last_ = 0;                        // the start of the part that a repetition would apply to
  std::size_t written_ = 0;
};

class Automaton::Search {
 public:
  Search(const Automaton& automaton, std::string_view text)
      : automaton_(automaton),
        text_(text.data() == nullptr ? "" : text),
        is_visited_(automaton.steps_.size()),
        answers_(automaton.classes_.size()) {}

  // Returns the match that a search with backtracking would find, or with `any_match` the one that ends
  // first.
  std::string_view run(std::size_t at, bool any_match) {
    std::string_view found;
    std::vector<Path> paths;
    for (;;) {
      if (found.data() == nullptr) follow({0, at}, at);
      paths.swap(waiting_);
      waiting_.clear();
      for (const std::int32_t step : visited_) is_visited_[static_cast<std::size_t>(step)] = false;
      visited_.clear();
      // As in Go, an invalid byte counts as U+FFFD.
      const std::size_t length = utf8_character(text_.substr(at)),
                        next = at + std::max<std::size_t>(length, 1);
      const std::string_view character = length == 0 ? "\xef\xbf\xbd" : text_.substr(at, length);
      for (const Path& path : paths) {
        const Step& step = automaton_.steps_[static_cast<std::size_t>(path.step)];
        if (step.op == Step::Op::kMatch) {
          found = text_.substr(path.start, at - path.start);
          break;  // the remaining paths are less preferred
        }
        if (at < text_.size() && takes(step, character, at)) follow({path.step + 1, path.start}, next);
      }
      if (at == text_.size() || (found.data() != nullptr && (any_match || waiting_.empty()))) return found;
      at = next;
    }
  }

 private:
  struct Path {
    std::int32_t step;
    std::size_t start;  // where its match begins in the text
  };
  struct Answer {
    std::size_t at = SIZE_MAX;
    bool has = false;
  };

  bool takes(const Step& step, std::string_view character, std::size_t at) {
    if (step.op == Step::Op::kCharacter) return step.value == packed(character);
    const auto index = static_cast<std::size_t>(step.value);
    const CharacterClass& wanted = automaton_.classes_[index];
    if (character.size() == 1) return wanted.ascii[static_cast<std::size_t>(character[0])];
    if (answers_[index].at != at) answers_[index] = {at, wanted.has(character)};
    return answers_[index].has;
  }

  // Adds the steps that `path` reaches without taking a character to waiting_, the preferred ones first.
  void follow(Path path, std::size_t at) {
    for (pending_.push_back(path.step); !pending_.empty();) {
      const std::int32_t here = pending_.back();
      pending_.pop_back();
      const auto index = static_cast<std::size_t>(here);
      if (is_visited_[index]) continue;
      is_visited_[index] = true;
      visited_.push_back(here);
      const Step& step = automaton_.steps_[index];
      if (step.op == Step::Op::kAssertion) {
        if (assertion_holds(step.value, text_, at)) pending_.push_back(here + 1);
      } else if (step.op == Step::Op::kPreferNext) {
        pending_.push_back(here + step.value);
        pending_.push_back(here + 1);
      } else if (step.op == Step::Op::kPreferJump || step.op == Step::Op::kJump) {
        if (step.op == Step::Op::kPreferJump) pending_.push_back(here + 1);
        pending_.push_back(here + step.value);
      } else {
        waiting_.push_back({here, path.start});
      }
    }
  }

  const Automaton& automaton_;
  const std::string_view text_;
  std::vector<Path> waiting_;  // the paths that wait for the next character
  std::vector<bool> is_visited_;
  std::vector<std::int32_t> visited_, pending_;
  std::vector<Answer> answers_;  // what each class said about the latest character beyond ASCII
};

std::optional<Automaton> Automaton::compile(std::string_view pattern, const ClassCompiler& compile_class) {
  return Builder(compile_class).build(pattern);
}

bool Automaton::search(std::string_view text) const {
  return Search(*this, text).run(0, true).data() != nullptr;
}

std::string_view Automaton::find(std::string_view text, std::size_t from) const {
  return Search(*this, text).run(from, false);
}

}  // namespace coxswain::regex
