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
  if (!std::isfinite(number)) return std::isnan(number) ? "NaN" : number > 0 ? "Infinity" : "-Infinity";
  char text[320 + kMaxPrecision];
  return {text, std::to_chars(text, text + sizeof text, number, format, precision).ptr};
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
    std::vector<std::string> entries;
    for (std::size_t i = 0; i < value.size; ++i) {
      std::string& entry = entries.emplace_back();
      if (!print_part(machine, machine.key_at(value, i), entry) ||
          !print_part(machine, machine.value_at(value, i), entry.append(":")) ||
          !machine.scan(entry.size())) {
        return false;
      }
    }
    std::sort(entries.begin(), entries.end());
    to += "{" + join(entries, ", ") + "}";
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
      to += decimal_text(value.number, std::chars_format::fixed, 6);
      return machine.work(48);
    default:
      return print(machine, value, to);
  }
}

bool print_clause(Machine& machine, char clause, int precision, const Value& value, std::string& to) {
  const bool is_whole = value.kind == Kind::kInt || value.kind == Kind::kUint;
  if (clause == 's') return print(machine, value, to);
  if (clause == 'f' || clause == 'e') {
    if (value.kind != Kind::kDouble) return false;
    to += decimal_text(value.number, clause == 'f' ? std::chars_format::fixed : std::chars_format::scientific,
                       precision);
    return machine.work(64);
  }
  if (clause == 'x' || clause == 'X') {
    if (!is_whole && value.kind != Kind::kString && value.kind != Kind::kBytes) return false;
    if (!machine.work(value.size)) return false;
    for (const char c : is_whole ? whole_text(value, 16) : hex_encode(value.text())) {
      to += clause == 'X' && c >= 'a' ? static_cast<char>(c - 32) : c;
    }
    return true;
  }
  if (!is_whole && (clause != 'b' || value.kind != Kind::kBool)) return false;
  to += whole_text(value, clause == 'd' ? 10 : clause == 'o' ? 8 : 2);
  return machine.work(8);
}

Value format(Machine& machine, Arguments a) {
  std::string result;
  std::size_t used = 0;
  for (std::string_view rest = a[0].text(); !rest.empty(); rest.remove_prefix(1)) {
    if (rest.front() != '%' || rest.starts_with("%%")) {
      result += rest.front();
      if (rest.front() == '%') rest.remove_prefix(1);
      continue;
    }
    rest.remove_prefix(1);
    int precision = 6;
    if (rest.starts_with('.')) {
      const auto read = std::from_chars(rest.data() + 1, rest.data() + rest.size(), precision);
      if (read.ec != std::errc() || precision < 0 || precision > kMaxPrecision) {
        return fixed_error("could not parse formatting clause: error while parsing precision");
      }
      rest.remove_prefix(static_cast<std::size_t>(read.ptr - rest.data()));
    }
    if (rest.empty()) return fixed_error("unexpected end of string");
    const std::string clause(1, rest.front());
    if (clause.find_first_of("sdfebxXo") != 0) {
      return machine.error("could not parse formatting clause: unrecognized formatting clause \"" + clause +
                           "\"");
    }
    if (used == a[1].size) return machine.error("index " + std::to_string(used) + " out of range");
    const Value value = machine.item(a[1], used++);
    if (!print_clause(machine, rest.front(), precision, value, result)) {
      return machine.error("error during formatting: %" + clause + " cannot be used on this " +
                           std::string(type_name(value)));
    }
  }
  return machine.text(result);
}

constexpr FunctionDefinition kFunctions[] = {
    {"(string).format(list<dyn>) string", format, Cost::kScan},
    {"strings.quote(string) string", [](Machine& m, Arguments a) { return m.text(quoted(a[0].text())); },
     Cost::kScan, Size::kFirstTwice},
};

}  // namespace

std::span<const FunctionDefinition> printing_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
