#include "libs/api/cel/lexer.h"

#include <algorithm>
#include <charconv>

#include "libs/common/base/utf8.h"

namespace coxswain::api::cel {
namespace {

constexpr std::string_view kDigits = "0123456789";

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }
char at(std::string_view text, std::size_t index) { return index < text.size() ? text[index] : '\0'; }
bool is_either_case(char c, char lower) { return c == lower || c == lower - 32; }

std::size_t end_of(std::string_view text, std::size_t from, std::string_view characters) {
  return std::min(text.size(), text.find_first_not_of(characters, from));
}

Token number_token(std::string_view text) {
  const bool is_hex = text.starts_with("0x") && end_of(text, 2, "0123456789abcdefABCDEF") > 2;
  std::size_t end = is_hex ? end_of(text, 2, "0123456789abcdefABCDEF") : end_of(text, 0, kDigits);
  const std::size_t whole = end;
  if (!is_hex && at(text, end) == '.' && is_digit(at(text, end + 1))) end = end_of(text, end + 1, kDigits);
  if (!is_hex && is_either_case(at(text, end), 'e')) {
    const std::size_t digits = end + (at(text, end + 1) == '+' || at(text, end + 1) == '-' ? 2 : 1);
    if (is_digit(at(text, digits))) end = end_of(text, digits, kDigits);
  }
  if (end > whole) return {.kind = Token::Kind::kDouble, .text = text.substr(0, end)};
  if (is_either_case(at(text, end), 'u'))
    return {.kind = Token::Kind::kUint, .text = text.substr(0, end + 1)};
  return {.kind = Token::Kind::kInt, .text = text.substr(0, end)};
}

// How a quoted text starts, as in `br"""`.
struct Opening {
  bool is_bytes = false;
  bool is_raw = false;
  std::string_view quote;  // empty: this is not quoted text
  std::size_t size = 0;
};

Opening opening_of(std::string_view text) {
  Opening opening;
  opening.is_bytes = is_either_case(at(text, 0), 'b');
  opening.size = opening.is_bytes ? 1 : 0;
  opening.is_raw = is_either_case(at(text, opening.size), 'r');
  if (opening.is_raw) ++opening.size;
  const char quote = at(text, opening.size);
  if (quote != '"' && quote != '\'') return {};
  const bool triple = at(text, opening.size + 1) == quote && at(text, opening.size + 2) == quote;
  opening.quote = text.substr(opening.size, triple ? 3 : 1);
  opening.size += opening.quote.size();
  return opening;
}

Token quoted_token(std::string_view text, const Opening& opening) {
  std::size_t end = opening.size;
  for (; end < text.size(); ++end) {
    if (text.substr(end).starts_with(opening.quote)) {
      return {.kind = opening.is_bytes ? Token::Kind::kBytes : Token::Kind::kString,
              .text = text.substr(0, end + opening.quote.size())};
    }
    if (opening.quote.size() == 1 && (text[end] == '\n' || text[end] == '\r')) break;
    if (text[end] == '\\' && !opening.is_raw) ++end;
  }
  return {.kind = Token::Kind::kUnknown, .text = text.substr(0, end)};
}

Token first_token(std::string_view text) {
  if (text.empty()) return {};
  if (const Opening opening = opening_of(text); !opening.quote.empty()) return quoted_token(text, opening);
  if (is_digit(text[0]) || (text[0] == '.' && is_digit(at(text, 1)))) return number_token(text);
  if (is_letter(text[0])) {
    const std::string_view word(text.begin(), std::find_if(text.begin(), text.end(), [](char c) {
                                  return !is_letter(c) && !is_digit(c);
                                }));
    return {.kind = word == "in" ? Token::Kind::kSymbol : Token::Kind::kName, .text = word};
  }
  for (const std::string_view symbol : {"==", "!=", "<=", ">=", "&&", "||"}) {
    if (text.starts_with(symbol)) return {.kind = Token::Kind::kSymbol, .text = symbol};
  }
  const bool known = std::string_view("()[]{}.,:?+-*/%!<>").contains(text[0]);
  return {.kind = known ? Token::Kind::kSymbol : Token::Kind::kUnknown,
          .text = text.substr(0, std::max<std::size_t>(1, utf8_character(text)))};
}

void append_utf8(std::uint32_t code, std::string& to) {
  const int more = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  constexpr std::uint32_t kLeads[] = {0, 0xc0, 0xe0, 0xf0};
  to += static_cast<char>(kLeads[more] | code >> (6 * more));
  for (int i = more - 1; i >= 0; --i) to += static_cast<char>(0x80 | (code >> (6 * i) & 0x3f));
}

// `text` starts after the backslash.
bool take_escape(std::string_view& text, bool is_bytes, std::string& to) {
  const char first = at(text, 0);
  if (const std::size_t simple = std::string_view("abfnrtv\\'\"`?").find(first);
      simple != std::string_view::npos) {
    to += "\a\b\f\n\r\t\v\\'\"`?"[simple];
    text.remove_prefix(1);
    return true;
  }
  const bool is_octal = first >= '0' && first <= '3';
  const std::size_t digits = is_octal                     ? 3
                             : is_either_case(first, 'x') ? 2
                             : first == 'u'               ? 4
                             : first == 'U'               ? 8
                                                          : 0;
  if (digits == 0 || (is_bytes && digits > 3)) return false;
  if (!is_octal) text.remove_prefix(1);
  if (text.size() < digits) return false;
  std::uint32_t code = 0;
  if (std::from_chars(text.data(), text.data() + digits, code, is_octal ? 8 : 16).ptr != text.data() + digits)
    return false;
  if (code > 0x10ffff || (code >= 0xd800 && code <= 0xdfff)) return false;
  text.remove_prefix(digits);
  if (is_bytes) {
    to += static_cast<char>(code);
  } else {
    append_utf8(code, to);
  }
  return true;
}

}  // namespace

Token token_at(std::string_view source, std::size_t from) {
  from = end_of(source, from, " \t\n\r\f");
  while (source.substr(from).starts_with("//")) {
    from = end_of(source, std::min(source.size(), source.find('\n', from)), " \t\n\r\f");
  }
  Token token = first_token(source.substr(from));
  token.position = static_cast<std::uint32_t>(from);
  return token;
}

std::optional<std::string> unquote(const Token& token) {
  const Opening opening = opening_of(token.text);
  std::string_view text =
      token.text.substr(opening.size, token.text.size() - opening.size - opening.quote.size());
  std::string content;
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '\\' && !opening.is_raw) {
      if (!take_escape(text, opening.is_bytes, content)) return std::nullopt;
    } else if (c != '\r' || !text.starts_with('\n')) {
      content += c == '\r' ? '\n' : c;
    }
  }
  return content;
}

}  // namespace coxswain::api::cel
