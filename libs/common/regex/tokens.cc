#include "libs/common/regex/tokens.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <utility>

#include "libs/common/base/utf8.h"

namespace coxswain::regex {
namespace {

using Kind = Token::Kind;

constexpr std::size_t kNotFound = std::string_view::npos;
// No name of a class is longer. This keeps the search for a missing bracket short.
constexpr std::size_t kLongestName = 64;

bool is_unicode_class(std::string_view text) { return text.starts_with("\\p") || text.starts_with("\\P"); }

// The length of the character or escape sequence at the start of `text`, which is not empty.
std::size_t length_of_character(std::string_view text) {
  if (text[0] != '\\' || text.size() == 1) return std::max<std::size_t>(1, utf8_character(text));
  std::size_t length = 2;
  if (is_unicode_class(text) || text[1] == 'x') {
    const std::size_t close = text.substr(2, 1) == "{" ? text.substr(0, kLongestName).find('}') : kNotFound;
    length = close != kNotFound ? close + 1 : text[1] == 'x' ? 4 : 3;
  } else if (text[1] >= '0' && text[1] <= '7') {
    length = std::min<std::size_t>(4, text.substr(0, 4).find_first_not_of("01234567", 1));
  }
  return std::min(length, text.size());
}

// The length of the first item between brackets: a character, a range or a named class.
std::size_t length_of_item(std::string_view text) {
  if (text.starts_with("[:")) {
    if (const std::size_t end = text.substr(0, kLongestName).find(":]", 2); end != kNotFound) return end + 2;
  }
  const std::size_t first = length_of_character(text);
  const bool is_class =
      text[0] == '\\' && first > 1 && std::string_view("pPdDsSwW").find(text[1]) != kNotFound;
  if (is_class || first + 1 >= text.size() || text[first] != '-' || text[first + 1] == ']') return first;
  return first + 1 + length_of_character(text.substr(first + 1));
}

std::size_t length_of_opening_bracket(std::string_view text) { return text.starts_with("[^") ? 2 : 1; }

std::size_t length_of_brackets(std::string_view text) {
  const std::size_t start = length_of_opening_bracket(text);
  std::size_t at = start;
  while (at < text.size() && (at == start || text[at] != ']')) at += length_of_item(text.substr(at));
  return std::min(at + 1, text.size());
}

std::optional<int> take_count(std::string_view& text) {
  constexpr std::size_t kMostDigits = 9;
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789"));
  if (digits.empty() || digits.size() > kMostDigits || (digits.size() > 1 && digits[0] == '0'))
    return std::nullopt;
  text.remove_prefix(digits.size());
  int count = 0;
  for (const char digit : digits) count = count * 10 + (digit - '0');
  return count;
}

Token repetition(std::string_view text, std::size_t length, int least, int most) {
  return {Kind::kRepetition, text.substr(0, text.substr(length, 1) == "?" ? length + 1 : length), least,
          most};
}

// A brace that does not begin a repetition stands for itself.
Token braces(std::string_view text) {
  std::string_view rest = text.substr(1);
  const std::optional<int> least = take_count(rest);
  std::optional<int> most = least;
  if (rest.starts_with(',')) {
    rest.remove_prefix(1);
    most = rest.starts_with('}') ? Token::kEndless : take_count(rest);
  }
  if (!least || !most || !rest.starts_with('}')) return {Kind::kCharacter, text.substr(0, 1)};
  return repetition(text, text.size() - rest.size() + 1, *least, *most);
}

Token group(std::string_view text) {
  if (!text.starts_with("(?")) return {Kind::kOpen, text.substr(0, 1)};
  const std::size_t end = text.find_first_of(":)>");
  if (end == kNotFound) return {Kind::kOpen, text};
  return {text[end] == ')' ? Kind::kFlags : Kind::kOpen, text.substr(0, end + 1)};
}

Token first_token(std::string_view text) {
  const std::string_view first = text.substr(0, length_of_character(text));
  switch (text[0]) {
    case '(':
      return group(text);
    case ')':
      return {Kind::kClose, first};
    case '|':
      return {Kind::kBar, first};
    case '^':
    case '$':
      return {Kind::kAssertion, first};
    case '*':
    case '+':
    case '?':
      return repetition(text, 1, text[0] == '+' ? 1 : 0, text[0] == '?' ? 1 : Token::kEndless);
    case '{':
      return braces(text);
    case '[':
      return {Kind::kClass, text.substr(0, length_of_brackets(text))};
    case '.':
      return {Kind::kClass, first};
    case '\\':
      if (first == "\\A" || first == "\\z" || first == "\\b" || first == "\\B")
        return {Kind::kAssertion, first};
      return {first == "\\Q" ? Kind::kQuoteMark : Kind::kClass, first};
    default:
      return {Kind::kCharacter, first};
  }
}

// The long names of Unicode's general categories, in lower case and without underscores.
constexpr std::pair<std::string_view, std::string_view> kCategories[] = {{"letter", "L"},
                                                                         {"uppercaseletter", "Lu"},
                                                                         {"lowercaseletter", "Ll"},
                                                                         {"titlecaseletter", "Lt"},
                                                                         {"modifierletter", "Lm"},
                                                                         {"otherletter", "Lo"},
                                                                         {"mark", "M"},
                                                                         {"combiningmark", "M"},
                                                                         {"nonspacingmark", "Mn"},
                                                                         {"spacingmark", "Mc"},
                                                                         {"enclosingmark", "Me"},
                                                                         {"number", "N"},
                                                                         {"decimalnumber", "Nd"},
                                                                         {"digit", "Nd"},
                                                                         {"letternumber", "Nl"},
                                                                         {"othernumber", "No"},
                                                                         {"punctuation", "P"},
                                                                         {"punct", "P"},
                                                                         {"connectorpunctuation", "Pc"},
                                                                         {"dashpunctuation", "Pd"},
                                                                         {"openpunctuation", "Ps"},
                                                                         {"closepunctuation", "Pe"},
                                                                         {"initialpunctuation", "Pi"},
                                                                         {"finalpunctuation", "Pf"},
                                                                         {"otherpunctuation", "Po"},
                                                                         {"symbol", "S"},
                                                                         {"mathsymbol", "Sm"},
                                                                         {"currencysymbol", "Sc"},
                                                                         {"modifiersymbol", "Sk"},
                                                                         {"othersymbol", "So"},
                                                                         {"separator", "Z"},
                                                                         {"spaceseparator", "Zs"},
                                                                         {"lineseparator", "Zl"},
                                                                         {"paragraphseparator", "Zp"},
                                                                         {"other", "C"},
                                                                         {"control", "Cc"},
                                                                         {"cntrl", "Cc"},
                                                                         {"format", "Cf"},
                                                                         {"surrogate", "Cs"},
                                                                         {"privateuse", "Co"}};

// A class that RE2 does not have, as items between brackets. An empty text means that no such items exist.
struct Composed {
  std::string_view name, members, others;
};
constexpr std::string_view kCased = R"(\p{Lu}\p{Ll}\p{Lt})", kUncased = R"(\PL\p{Lm}\p{Lo})",
                           kAssigned = R"(\pL\pM\pN\pP\pS\pZ\pC)";
constexpr Composed kComposed[] = {{"ascii", "[:ascii:]", "[:^ascii:]"}, {"lc", kCased, kUncased},
                                  {"casedletter", kCased, kUncased},    {"assigned", kAssigned, ""},
                                  {"unassigned", "", kAssigned},        {"cn", "", kAssigned}};

// Rewrites `item` if it is a class such as `\p{Letter}`. Go ignores the case and the separators in its name.
std::string class_for_re2(std::string_view item, bool in_brackets) {
  if (!is_unicode_class(item) || item.size() < 3 || (item[2] == '{' && !item.ends_with('}')))
    return std::string(item);
  std::string_view written = item[2] == '{' ? item.substr(3, item.size() - 4) : item.substr(2);
  const bool is_negated = (item[1] == 'P') != written.starts_with('^');
  if (written.starts_with('^')) written.remove_prefix(1);
  std::string name;
  bool has_upper = false, has_lower = false;
  for (const unsigned char c : written) {
    has_upper = has_upper || std::isupper(c) != 0;
    has_lower = has_lower || std::islower(c) != 0;
    if (c != '_' && c != '-' && c != ' ') name += static_cast<char>(std::tolower(c));
  }
  const auto named = [&](std::string_view known) {
    return (is_negated ? "\\P{" : "\\p{") + std::string(known) + "}";
  };
  for (const auto& [long_name, short_name] : kCategories) {
    if (name == long_name) return named(short_name);
  }
  for (const Composed& composed : kComposed) {
    if (name != composed.name) continue;
    const std::string wanted(is_negated ? composed.others : composed.members);
    if (in_brackets) return wanted.empty() ? std::string(item) : wanted;
    return wanted.empty() ? "[^" + std::string(kAssigned) + "]" : "[" + wanted + "]";
  }
  // Names such as `Old_Italic` are already written as RE2 wants them.
  if (has_upper == has_lower || (has_upper && written.size() == 1)) return std::string(item);
  name[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(name[0])));
  return named(name);
}

std::string brackets_for_re2(std::string_view text) {
  std::string out(text.substr(0, length_of_opening_bracket(text)));
  for (text.remove_prefix(out.size()); !text.empty();) {
    const std::string_view item = text.substr(0, length_of_item(text));
    out += class_for_re2(item, true);
    text.remove_prefix(item.size());
  }
  return out;
}

}  // namespace

Token Tokens::next() {
  Token token;
  if (!is_quoted_) {
    token = first_token(rest_);
  } else if (rest_.starts_with("\\E")) {
    token = {Kind::kQuoteMark, rest_.substr(0, 2)};
  } else {
    token.text = rest_.substr(0, std::max<std::size_t>(1, utf8_character(rest_)));
  }
  if (token.kind == Kind::kQuoteMark) is_quoted_ = !is_quoted_;
  rest_.remove_prefix(token.text.size());
  return token;
}

std::string in_syntax_of_re2(std::string_view pattern) {
  std::string out;
  for (Tokens tokens(pattern); !tokens.at_end();) {
    const Token token = tokens.next();
    const std::string_view text = token.text;
    if (token.kind == Kind::kClass) {
      out += text[0] == '[' ? brackets_for_re2(text) : class_for_re2(text, false);
    } else if (text.starts_with("(?<") && text.ends_with('>') && text[3] != '=' && text[3] != '!') {
      out.append("(?P").append(text.substr(2));
    } else {
      out += text;
    }
  }
  return out;
}

}  // namespace coxswain::regex
