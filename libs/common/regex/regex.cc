#include "libs/common/regex/regex.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <string>

#include "libs/common/regex/automaton.h"
#include "libs/common/regex/tokens.h"

namespace coxswain {
namespace {

// RE2's search cache grows until it fills a pattern's memory limit. So each pattern gets the smallest of
// these limits that it fits into.
constexpr int kLeastBytes = 16 << 10, kMaxBytes = 1 << 20, kStep = 4;
// A pattern that needs more in RE2 usually repeats a large class, and is much smaller as an Automaton.
constexpr int kSmallProgramBytes = 64 << 10;
constexpr std::size_t kLeastSizeOfClass = 400;  // because even the smallest program may take kLeastBytes
// RE2 parses the whole pattern before it checks the memory limit. Meanwhile a class such as \pL takes 5 KB,
// even in a part that RE2 drops later.
constexpr std::size_t kMaxTextBytes = 64 << 10, kMaxUnicodeClasses = 100, kSizeOfUnicodeClass = 500;
constexpr std::size_t kMaxQuotedBytes = 256;

std::size_t unicode_classes_in(std::string_view pattern) {
  std::size_t count = 0;
  for (std::size_t i = 0; i + 1 < pattern.size(); ++i) {
    if (pattern[i] != '\\') continue;
    ++i;
    if (pattern[i] == 'p' || pattern[i] == 'P') ++count;
  }
  return count;
}

// RE2 also expands repetitions such as `a{0,1000}` before it checks the memory limit. Nested repetitions
// share their parts, so their counts are added, not multiplied. More repetitions than this would not fit into
// kMaxBytes.
constexpr std::size_t kMaxRepetitions = 100'000, kLargestCount = 1'000;

std::size_t repetitions_in(std::string_view pattern) {
  std::size_t sum = 0, count = 0;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    if (c == '}' || pattern.substr(i, 2) == ",}") sum += count;
    count = c >= '0' && c <= '9' ? std::min<std::size_t>(count * 10 + (c - '0'), kLargestCount) : 0;
  }
  return sum;
}

re2::RE2::Options options(int bytes) {
  re2::RE2::Options made;
  made.set_log_errors(false);
  made.set_max_mem(bytes);
  made.set_never_capture(true);
  return made;
}

const char* reason_of(re2::RE2::ErrorCode code) {
  switch (code) {
    case re2::RE2::ErrorBadEscape:
      return "invalid escape sequence";
    case re2::RE2::ErrorBadCharClass:
    case re2::RE2::ErrorBadCharRange:
      return "invalid character class range";
    case re2::RE2::ErrorMissingBracket:
      return "missing closing ]";
    case re2::RE2::ErrorMissingParen:
      return "missing closing )";
    case re2::RE2::ErrorUnexpectedParen:
      return "unexpected )";
    case re2::RE2::ErrorTrailingBackslash:
      return "trailing backslash at end of expression";
    case re2::RE2::ErrorRepeatArgument:
      return "missing argument to repetition operator";
    case re2::RE2::ErrorRepeatSize:
      return "invalid repeat count";
    case re2::RE2::ErrorRepeatOp:
      return "invalid nested repetition operator";
    case re2::RE2::ErrorBadPerlOp:
      return "invalid or unsupported Perl syntax";
    case re2::RE2::ErrorBadUTF8:
      return "invalid UTF-8";
    case re2::RE2::ErrorBadNamedCapture:
      return "invalid named capture";
    case re2::RE2::ErrorPatternTooLarge:
      return "expression too large";
    default:
      return "internal error";
  }
}

Error refusal(re2::RE2::ErrorCode code, std::string_view part) {
  return make_error(ErrorCode::kInvalidArgument, std::string("error parsing regexp: ") + reason_of(code) +
                                                     ": `" + std::string(part.substr(0, kMaxQuotedBytes)) +
                                                     "`");
}

bool is_too_large(const re2::RE2& re) { return re.error_code() == re2::RE2::ErrorPatternTooLarge; }

// Tries the memory limits from `least` to `most`.
std::shared_ptr<const re2::RE2> smallest_program(const std::string& pattern, int least, int most) {
  for (int bytes = least;; bytes *= kStep) {
    auto re = std::make_shared<const re2::RE2>(pattern, options(bytes));
    if (!is_too_large(*re) || bytes >= most) return re;
  }
}

std::optional<regex::CharacterClass> compile_class(const std::string& pattern) {
  const std::shared_ptr<const re2::RE2> re = smallest_program(pattern, kLeastBytes, kMaxBytes);
  if (!re->ok()) return std::nullopt;
  const auto has = [re](std::string_view character) {
    return re2::RE2::FullMatch(re2::StringPiece(character.data(), character.size()), *re);
  };
  return regex::CharacterClass{has, std::max(static_cast<std::size_t>(re->ProgramSize()), kLeastSizeOfClass)};
}

}  // namespace

// A pattern has either `re` or `automaton`.
struct Regex::Compiled {
  std::shared_ptr<const re2::RE2> re;
  std::optional<regex::Automaton> automaton;
  std::size_t size = 0;
};

Result<Regex> Regex::compile(std::string_view pattern) {
  if (pattern.size() > kMaxTextBytes) return refusal(re2::RE2::ErrorPatternTooLarge, pattern);
  const std::string text = regex::in_syntax_of_re2(pattern);
  const std::size_t classes = unicode_classes_in(text);
  if (classes > kMaxUnicodeClasses || repetitions_in(text) > kMaxRepetitions)
    return refusal(re2::RE2::ErrorPatternTooLarge, pattern);
  Compiled compiled;
  std::shared_ptr<const re2::RE2> re = smallest_program(text, kLeastBytes, kSmallProgramBytes);
  if (is_too_large(*re)) compiled.automaton = regex::Automaton::compile(text, compile_class);
  if (compiled.automaton) {
    compiled.size = compiled.automaton->size();
  } else {
    // RE2 needs less memory than the automaton for hundreds of different classes.
    if (is_too_large(*re)) re = smallest_program(text, kSmallProgramBytes * kStep, kMaxBytes);
    if (!re->ok()) return refusal(re->error_code(), re->error_arg() == text ? pattern : re->error_arg());
    compiled.size = static_cast<std::size_t>(re->ProgramSize());
    compiled.re = std::move(re);
  }
  compiled.size = std::max(compiled.size, classes * kSizeOfUnicodeClass);
  Regex made;
  made.compiled_ = std::make_shared<const Compiled>(std::move(compiled));
  return made;
}

Result<Regex> Regex::compile_small(std::string_view pattern) {
  constexpr std::size_t kSmallBytes = 4 << 10, kFewRepetitions = 3'000;
  if (pattern.size() <= kSmallBytes && repetitions_in(pattern) <= kFewRepetitions) return compile(pattern);
  return refusal(re2::RE2::ErrorPatternTooLarge, pattern);
}

bool Regex::has_valid_syntax(std::string_view pattern) {
  // RE2 has no public parser. With so little memory, it gives up as soon as it has parsed the pattern.
  constexpr int kTooFewBytes = 16;
  const re2::RE2 re(regex::in_syntax_of_re2(pattern), options(kTooFewBytes));
  return re.ok() || is_too_large(re);
}

std::size_t Regex::syntax_work(std::string_view pattern) {
  // If the pattern ignores case, RE2 searches each range of characters for their other cases.
  constexpr std::size_t kLeastWork = 100, kWorkOfFoldedByte = 64;
  const bool may_fold = pattern.contains("(?") && pattern.contains('i');
  return kLeastWork + pattern.size() * (may_fold ? kWorkOfFoldedByte : 1) + repetitions_in(pattern) +
         unicode_classes_in(regex::in_syntax_of_re2(pattern)) * kSizeOfUnicodeClass * (may_fold ? 4 : 1);
}

bool Regex::search(std::string_view text) const {
  if (compiled_->automaton) return compiled_->automaton->search(text);
  return re2::RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), *compiled_->re);
}

std::string_view Regex::find(std::string_view text, std::size_t from) const {
  if (text.data() == nullptr) text = "";  // an empty match must differ from no match
  if (from > text.size()) return {};
  if (compiled_->automaton) return compiled_->automaton->find(text, from);
  re2::StringPiece found;
  const re2::StringPiece whole(text.data(), text.size());
  if (!compiled_->re->Match(whole, from, text.size(), re2::RE2::UNANCHORED, &found, 1)) return {};
  return {found.data(), found.size()};
}

std::size_t Regex::size() const { return compiled_->size; }

}  // namespace coxswain
