#include "libs/common/regex/regex.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <string>

#include "libs/common/base/utf8.h"

namespace coxswain {
namespace {

// RE2's search cache grows until it fills a pattern's memory limit. So each pattern gets the smallest of
// these limits that it fits into.
constexpr int kLeastBytes = 16 << 10, kMaxBytes = 1 << 20, kStep = 4;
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

// Go also accepts `(?<name>`. Older versions of RE2 know only `(?P<name>`.
std::string with_older_group_names(std::string_view pattern) {
  static const re2::RE2 group(R"(\(\?<(\w+>))");
  std::string text(pattern);
  re2::RE2::GlobalReplace(&text, group, R"((?P<\1)");
  return text;
}

// A pattern, and the number of characters that a text must have to match it.
struct Counted {
  std::string pattern;
  std::size_t least = 0, most = SIZE_MAX;
};

// RE2 copies a class for each repetition, so `^[\pL\pN]{1,128}$` would not fit into kMaxBytes. Such patterns
// are common, for example for the tags of cloud providers. This one becomes `^[\pL\pN]*$` and a length.
std::optional<Counted> as_counted_class(std::string_view pattern) {
  static const re2::RE2 shape(
      R"(\^(\(?)(\[(?:\\.|[^\]\\])+\]|\\[pP]\{\w+\}|\\[pP]\w)\{(0|[1-9]\d*),([1-9]\d*)\}(\)?)\$)");
  std::string open, characters, close;
  Counted out;
  if (!re2::RE2::FullMatch(re2::StringPiece(pattern.data(), pattern.size()), shape, &open, &characters,
                           &out.least, &out.most, &close) ||
      out.least > out.most || out.most > kLargestCount)
    return std::nullopt;
  out.pattern = "^" + open + characters + "*" + close + "$";
  return out;
}

}  // namespace

struct Regex::Compiled {
  Compiled(const Counted& counted, int bytes, std::size_t unicode_classes)
      : re(counted.pattern, options(bytes)),
        least_size(unicode_classes * kSizeOfUnicodeClass),
        least_length(counted.least),
        most_length(counted.most) {}

  bool allows_length_of(std::string_view text) const {
    if (most_length == SIZE_MAX) return true;
    const std::size_t length = utf8_length(text);
    return length >= least_length && length <= most_length;
  }

  re2::RE2 re;
  const std::size_t least_size;
  const std::size_t least_length, most_length;  // in characters
};

Result<Regex> Regex::compile(std::string_view pattern) {
  const std::size_t classes = unicode_classes_in(pattern);
  if (pattern.size() > kMaxTextBytes || classes > kMaxUnicodeClasses ||
      repetitions_in(pattern) > kMaxRepetitions)
    return refusal(re2::RE2::ErrorPatternTooLarge, pattern);
  const Counted counted =
      (classes == 0 ? std::nullopt : as_counted_class(pattern)).value_or(Counted{std::string(pattern)});
  for (int bytes = kLeastBytes;; bytes *= kStep) {
    Regex made;
    made.compiled_ = std::make_shared<const Compiled>(counted, bytes, classes);
    const re2::RE2& re = made.compiled_->re;
    if (re.ok()) return made;
    if (re.error_code() == re2::RE2::ErrorBadPerlOp) {
      if (const std::string older = with_older_group_names(pattern); older != pattern) return compile(older);
    }
    if (re.error_code() != re2::RE2::ErrorPatternTooLarge || bytes >= kMaxBytes)
      return refusal(re.error_code(), re.error_arg());
  }
}

Result<Regex> Regex::compile_small(std::string_view pattern) {
  constexpr std::size_t kSmallBytes = 4 << 10, kFewRepetitions = 3'000;
  if (pattern.size() <= kSmallBytes && repetitions_in(pattern) <= kFewRepetitions) return compile(pattern);
  return refusal(re2::RE2::ErrorPatternTooLarge, pattern);
}

bool Regex::has_valid_syntax(std::string_view pattern) {
  // RE2 has no public parser. With so little memory, it gives up as soon as it has parsed the pattern.
  constexpr int kTooFewBytes = 16;
  const re2::RE2 re(with_older_group_names(pattern), options(kTooFewBytes));
  return re.ok() || re.error_code() == re2::RE2::ErrorPatternTooLarge;
}

std::size_t Regex::syntax_work(std::string_view pattern) {
  // If the pattern ignores case, RE2 searches each range of characters for their other cases.
  constexpr std::size_t kLeastWork = 100, kWorkOfFoldedByte = 64;
  const bool may_fold =
      pattern.find("(?") != std::string_view::npos && pattern.find('i') != std::string_view::npos;
  return kLeastWork + pattern.size() * (may_fold ? kWorkOfFoldedByte : 1) + repetitions_in(pattern) +
         unicode_classes_in(pattern) * kSizeOfUnicodeClass * (may_fold ? 4 : 1);
}

bool Regex::search(std::string_view text) const {
  return compiled_->allows_length_of(text) &&
         re2::RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), compiled_->re);
}

std::string_view Regex::find(std::string_view text, std::size_t from) const {
  if (text.data() == nullptr) text = "";  // an empty match must differ from no match
  re2::StringPiece found;
  const re2::StringPiece whole(text.data(), text.size());
  if (from > text.size() || !compiled_->allows_length_of(text) ||
      !compiled_->re.Match(whole, from, text.size(), re2::RE2::UNANCHORED, &found, 1))
    return {};
  return {found.data(), found.size()};
}

std::size_t Regex::size() const {
  return std::max(static_cast<std::size_t>(compiled_->re.ProgramSize()), compiled_->least_size);
}

}  // namespace coxswain
