#include "libs/common/regex/regex.h"

#include <re2/re2.h>

#include <string>

namespace coxswain {
namespace {

constexpr int kMaxBytes = 1 << 20;
constexpr std::size_t kMaxQuotedBytes = 256;

re2::RE2::Options options() {
  re2::RE2::Options made;
  made.set_log_errors(false);
  made.set_max_mem(kMaxBytes);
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

}  // namespace

struct Regex::Compiled {
  explicit Compiled(std::string_view pattern)
      : re(re2::StringPiece(pattern.data(), pattern.size()), options()) {}
  re2::RE2 re;
};

Result<Regex> Regex::compile(std::string_view pattern) {
  Regex made;
  made.compiled_ = std::make_shared<const Compiled>(pattern);
  const re2::RE2& re = made.compiled_->re;
  if (re.ok()) return made;
  return make_error(ErrorCode::kInvalidArgument, std::string("error parsing regexp: ") +
                                                     reason_of(re.error_code()) + ": `" +
                                                     re.error_arg().substr(0, kMaxQuotedBytes) + "`");
}

bool Regex::search(std::string_view text) const {
  return re2::RE2::PartialMatch(re2::StringPiece(text.data(), text.size()), compiled_->re);
}

std::string_view Regex::find(std::string_view text, std::size_t from) const {
  if (text.data() == nullptr) text = "";  // an empty match must differ from no match
  re2::StringPiece found;
  const re2::StringPiece whole(text.data(), text.size());
  if (from > text.size() || !compiled_->re.Match(whole, from, text.size(), re2::RE2::UNANCHORED, &found, 1))
    return {};
  return {found.data(), found.size()};
}

std::size_t Regex::size() const { return static_cast<std::size_t>(compiled_->re.ProgramSize()); }

}  // namespace coxswain
