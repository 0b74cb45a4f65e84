// format() and strings.quote().
#include <algorithm>
#include <charconv>
#include <cmath>
#include <string>

#include "libs/api/cel/functions.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::api::cel {
namespace {

constexpr int kMaxPrecision = 100;

std::string quoted(std::string_view text) {
  std::string result = "\"";
  for (const char c : text) {
    const std::size_t escape = std::string_view("\a\b\f\n\r\t\v\\\"").find(c);
    if (escape != std::string_view::npos) result += '\\';
    result += escape != std::string_view::npos ? "abfnrtv\\\""[escape] : c;
  }
  return result + "\"";
}

std::string decimal_text(double number, std::chars_format format, int precision) {
  char text[320 + kMaxPrecision];
  return {text, std::to_chars(text, text + sizeof text, number, format, precision).ptr};
}

// Kubernetes prints %f and %e for the locale en_US: "1,234.50" and "1.234500×10⁰³".
std::string fixed_text(double number, int precision) {
  if (std::isnan(number)) return "NaN";
  if (std::isinf(number)) return number < 0 ? "-∞" : "∞";
  std::string text = decimal_text(std::abs(number), std::chars_format::fixed, precision);
  for (std::size_t end = std::min(text.find('.'), text.size()); end > 3; end -= 3)
    text.insert(end - 3, 1, ',');
  return (number < 0 ? "-" : "") + text;
}

// Kubernetes takes the precision of %e as the least width, and always prints six decimal places.
std::string scientific_text(double number, int width) {
  constexpr std::string_view kRaised[] = {"⁰", "¹", "²", "³", "⁴", "⁵", "⁶", "⁷", "⁸", "⁹"};
  std::string text;
  if (std::isfinite(number)) {
    const std::string plain = decimal_text(number == 0 ? 0 : number, std::chars_format::scientific, 6);
    const std::size_t e = plain.find('e');
    text = plain.substr(0, e) + (plain[e + 1] == '-' ? "×10⁻" : "×10");
    for (const char digit : plain.substr(e + 2)) text += kRaised[digit - '0'];
  } else {
    text = fixed_text(number, 0);
  }
  const auto characters = static_cast<std::int64_t>(utf8_length(text));
  return std::string(static_cast<std::size_t>(width > characters ? width - characters : 0), ' ') + text;
}

std::optional<double> number_of(const Value& value) {
  if (value.kind == Kind::kDouble) return value.number;
  if (value.text() == "NaN") return NAN;
  if (value.text() == "Infinity") return HUGE_VAL;
  return value.text() == "-Infinity" ? std::optional(-HUGE_VAL) : std::nullopt;
}

std::string whole_text(const Value& value, int base) {
  char text[72];
  return {text, value.kind == Kind::kUint ? std::to_chars(text, text + sizeof text, value.natural, base).ptr
                                          : std::to_chars(text, text + sizeof text, value.integer, base).ptr};
}

// These append to `to`, and return false for a value that they cannot print.
bool print_part(Machine& machine, const Value& value, std::string& to);

bool print(Machine& machine, const Value& value, std::string& to) {
  if (!machine.work(8)) return false;
  if (value.kind == Kind::kNull) {
    to += "null";
  } else if (value.kind == Kind::kString || value.kind == Kind::kBytes || value.kind == Kind::kType) {
    if (!machine.scan(value.size)) return false;
    to += value.kind == Kind::kBytes ? utf8_repaired(value.text()) : value.text();
  } else if (value.kind == Kind::kList) {
    to += '[';
    for (std::size_t i = 0; i < value.size; ++i) {
      if (!print_part(machine, machine.item(value, i), to.append(i == 0 ? "" : ", "))) return false;
    }
    to += ']';
  } else if (value.kind == Kind::kMap) {
    std::vector<std::pair<std::string, std::string>> entries;
    for (std::size_t i = 0; i < value.size; ++i) {
      auto& [key, text] = entries.emplace_back();
      if (!print_part(machine, machine.key_at(value, i), key) ||
          !print_part(machine, machine.value_at(value, i), text) || !machine.scan(key.size() + text.size())) {
        return false;
      }
    }
    std::sort(entries.begin(), entries.end());
    to += '{';
    for (std::size_t i = 0; i < entries.size(); ++i)
      to.append(i == 0 ? "" : ", ").append(entries[i].first).append(":").append(entries[i].second);
    to += '}';
  } else {
    const std::optional<std::string> text = scalar_text(value);
    if (!text) return false;
    to += *text;
  }
  return true;
}

// Inside a list or a map, a value looks as it does in an expression.
bool print_part(Machine& machine, const Value& value, std::string& to) {
  std::string plain;
  switch (value.kind) {
    case Kind::kString:
    case Kind::kBytes:
      if (!print(machine, value, plain)) return false;
      to += (value.kind == Kind::kBytes ? "b" : "") + quoted(plain);
      return true;
    case Kind::kDuration:
    case Kind::kTimestamp:
      to += (value.kind == Kind::kDuration ? "duration(" : "timestamp(") + quoted(*scalar_text(value)) + ")";
      return machine.work(16);
    case Kind::kDouble:
      to += std::isfinite(value.number) ? decimal_text(value.number, std::chars_format::fixed, 6)
                                        : quoted(double_text(value.number));
      return machine.work(48);
    default:
      return print(machine, value, to);
  }
}

template <Kind... kKinds>
bool is_one_of(Kind kind) {
  return ((kind == kKinds) || ...);
}

struct ClauseRule {
  std::string_view letters;
  bool (*takes)(Kind);
  const char* refusal;
};
constexpr ClauseRule kClauseRules[] = {
    {"s", [](Kind kind) { return !is_one_of<Kind::kOptional, Kind::kOpaque, Kind::kObject>(kind); },
     "string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, "
     "and timestamps"},
    {"d", is_one_of<Kind::kInt, Kind::kUint>, "decimal clause can only be used on integers"},
    {"o", is_one_of<Kind::kInt, Kind::kUint>, "octal clause can only be used on integers"},
    {"b", is_one_of<Kind::kInt, Kind::kUint, Kind::kBool>,
     "only integers and bools can be formatted as binary"},
    {"xX", is_one_of<Kind::kInt, Kind::kUint, Kind::kString, Kind::kBytes>,
     "only integers, byte buffers, and strings can be formatted as hex"},
    {"f", is_one_of<Kind::kDouble, Kind::kString>, "fixed-point clause can only be used on doubles"},
    {"e", is_one_of<Kind::kDouble, Kind::kString>, "scientific clause can only be used on doubles"}};

struct Clause {
  const ClauseRule* rule = nullptr;  // null at the end of the text
  char letter = 0;
  int precision = 6;

  std::string refusal(std::string_view type) const {
    return std::string("error during formatting: ") + rule->refusal + ", was given " + std::string(type);
  }
};

// Removes the next clause from `rest`, and appends the plain text before it to `to`.
Result<Clause> take_clause(std::string_view& rest, std::string& to) {
  const auto unreadable = [](const std::string& why) {
    return make_error(ErrorCode::kInvalidArgument, "could not parse formatting clause: " + why);
  };
  while (!rest.empty() && (rest.front() != '%' || rest.starts_with("%%"))) {
    to += rest.front();
    rest.remove_prefix(rest.front() == '%' ? 2 : 1);
  }
  Clause clause;
  if (rest.empty()) return clause;
  rest.remove_prefix(1);
  if (rest.starts_with('.')) {
    const auto read = std::from_chars(rest.data() + 1, rest.data() + rest.size(), clause.precision);
    if (read.ec != std::errc() || clause.precision < 0 || clause.precision > kMaxPrecision)
      return unreadable("error while parsing precision");
    rest.remove_prefix(static_cast<std::size_t>(read.ptr - rest.data()));
  }
  if (rest.empty()) return make_error(ErrorCode::kInvalidArgument, "unexpected end of string");
  clause.letter = rest.front();
  rest.remove_prefix(1);
  for (const ClauseRule& rule : kClauseRules) {
    if (rule.letters.contains(clause.letter)) clause.rule = &rule;
  }
  if (clause.rule != nullptr) return clause;
  return unreadable(std::string("unrecognized formatting clause \"") + clause.letter + "\"");
}

std::string missing_item(std::size_t index) { return "index " + std::to_string(index) + " out of range"; }

bool print_clause(Machine& machine, const Clause& clause, const Value& value, std::string& to) {
  if (!clause.rule->takes(value.kind)) return false;
  const char letter = clause.letter;
  if (letter == 's') return print(machine, value, to);
  if (letter == 'f' || letter == 'e') {
    const std::optional<double> number = number_of(value);
    if (!number) return false;
    to += letter == 'f' ? fixed_text(*number, clause.precision) : scientific_text(*number, clause.precision);
    return machine.work(64);
  }
  if (letter == 'x' || letter == 'X') {
    if (!machine.work(value.size)) return false;
    const bool is_whole = value.kind == Kind::kInt || value.kind == Kind::kUint;
    for (const char c : is_whole ? whole_text(value, 16) : hex_encode(value.text())) {
      to += letter == 'X' && c >= 'a' ? static_cast<char>(c - 32) : c;
    }
    return true;
  }
  to += whole_text(value, letter == 'd' ? 10 : letter == 'o' ? 8 : 2);
  return machine.work(8);
}

Value format(Machine& machine, Arguments a) {
  std::string result;
  std::string_view rest = a[0].text();
  for (std::size_t used = 0;; ++used) {
    const Result<Clause> clause = take_clause(rest, result);
    if (!clause.ok()) return machine.error(clause.error().message);
    if (clause->rule == nullptr) return machine.text(result);
    if (used == a[1].size) return machine.error(missing_item(used));
    const Value value = machine.item(a[1], used);
    if (!print_clause(machine, *clause, value, result))
      return machine.error(clause->refusal(type_name(value)));
  }
}

constexpr FunctionDefinition kFunctions[] = {
    {"(string).format(list<dyn>) string", format, Cost::kScan},
    {"strings.quote(string) string", [](Machine& m, Arguments a) { return m.text(quoted(a[0].text())); },
     Cost::kScan, Estimate::kQuoted},
};

}  // namespace

std::optional<FormatMistake> check_format(std::string_view text, std::span<const TypePtr> items) {
  std::string plain;
  std::size_t used = 0;
  for (;; ++used) {
    const Result<Clause> clause = take_clause(text, plain);
    if (!clause.ok()) return FormatMistake{clause.error().message};
    if (clause->rule == nullptr) break;
    if (used == items.size()) return FormatMistake{missing_item(used)};
    const Type& type = *items[used];
    if (is_one_of<Kind::kDyn, Kind::kUnknown>(type.kind) || clause->rule->takes(type.kind)) continue;
    const Value sample{.kind = type.kind == Kind::kObject ? Kind::kMap : type.kind, .type = &type};
    return FormatMistake{clause->refusal(type_name(sample)), used};
  }
  if (used == items.size()) return std::nullopt;
  return FormatMistake{"too many arguments supplied to string.format (expected " + std::to_string(used) +
                       ", got " + std::to_string(items.size()) + ")"};
}

std::span<const FunctionDefinition> printing_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
