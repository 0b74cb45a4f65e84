#include "libs/api/rules/go_numbers.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <cstdlib>
#include <string>

#include "libs/common/base/strings.h"
#include "libs/common/json/json.h"

namespace coxswain::api {
namespace {

std::string quoted(std::string_view text) { return json::write(json::Value(text)); }

Error bad(std::string message) { return make_error(ErrorCode::kInvalidArgument, std::move(message)); }

bool is_digit(char c) { return c >= '0' && c <= '9'; }

std::string_view take_digits(std::string_view& text) {
  const auto end = std::find_if_not(text.begin(), text.end(), is_digit);
  const std::string_view digits = text.substr(0, static_cast<std::size_t>(end - text.begin()));
  text.remove_prefix(digits.size());
  return digits;
}

// Returns the length of a unit in nanoseconds, or 0 for an unknown unit.
double unit_of(std::string_view name) {
  struct Unit {
    std::string_view name;
    double nanos;
  };
  constexpr Unit kUnits[] = {{"ns", 1},   {"us", 1e3}, {"\u00b5s", 1e3}, {"\u03bcs", 1e3},
                             {"ms", 1e6}, {"s", 1e9},  {"m", 60e9},      {"h", 3600e9}};
  for (const Unit& unit : kUnits) {
    if (unit.name == name) return unit.nanos;
  }
  return 0;
}

}  // namespace

Result<std::int64_t> go_atoi(std::string_view text) {
  const auto failed = [&](const char* why) {
    return bad("strconv.Atoi: parsing " + quoted(text) + ": " + why);
  };
  std::string_view digits = text;
  const bool negative = digits.starts_with('-');
  if (negative || digits.starts_with('+')) digits.remove_prefix(1);
  if (digits.empty() || !std::all_of(digits.begin(), digits.end(), is_digit)) return failed("invalid syntax");
  std::int64_t value = 0;
  for (const char c : digits) {
    const int digit = c - '0';
    if (__builtin_mul_overflow(value, 10, &value) ||
        __builtin_add_overflow(value, negative ? -digit : digit, &value)) {
      return failed("value out of range");
    }
  }
  return value;
}

Result<std::int64_t> go_duration(std::string_view text) {
  const auto invalid = [&] { return bad("time: invalid duration " + quoted(text)); };
  std::string_view rest = text;
  const bool negative = rest.starts_with('-');
  if (negative || rest.starts_with('+')) rest.remove_prefix(1);
  if (rest == "0") return 0;
  if (rest.empty()) return invalid();
  double total = 0;
  while (!rest.empty()) {
    std::string number(take_digits(rest));
    const bool has_whole = !number.empty();
    if (rest.starts_with('.')) {
      rest.remove_prefix(1);
      const std::string_view fraction = take_digits(rest);
      if (!has_whole && fraction.empty()) return invalid();
      number.append(".").append(fraction);
    } else if (!has_whole) {
      return invalid();
    }
    const auto end = std::find_if(rest.begin(), rest.end(), [](char c) { return c == '.' || is_digit(c); });
    const std::string_view name = rest.substr(0, static_cast<std::size_t>(end - rest.begin()));
    if (name.empty()) return bad("time: missing unit in duration " + quoted(text));
    const double unit = unit_of(name);
    if (unit == 0) return bad("time: unknown unit " + quoted(name) + " in duration " + quoted(text));
    rest.remove_prefix(name.size());
    total += std::strtod(("0" + number).c_str(), nullptr) * unit;
    if (total >= 9.2233720368547758e18) return invalid();
  }
  return static_cast<std::int64_t>(negative ? -total : total);
}

std::optional<double> go_float(std::string_view text) {
  const std::string_view number = text.substr(text.starts_with('+') || text.starts_with('-') ? 1 : 0);
  if (iequals(text, "nan")) return NAN;
  if (iequals(number, "inf") || iequals(number, "infinity")) return text[0] == '-' ? -HUGE_VAL : HUGE_VAL;
  // strtod() also takes leading spaces, more words, and hexadecimal numbers without an exponent.
  if (number.empty() || (!is_digit(number[0]) && number[0] != '.')) return std::nullopt;
  const bool is_hex = iequals(number.substr(0, 2), "0x");
  if (is_hex && number.find_first_of("pP") == std::string_view::npos) return std::nullopt;
  const auto has_digit_at = [&](std::size_t at) {
    return at < number.size() &&
           (is_hex ? std::isxdigit(static_cast<unsigned char>(number[at])) != 0 : is_digit(number[at]));
  };
  for (std::size_t at = 1; at < number.size(); ++at) {
    const bool follows_digit = has_digit_at(at - 1) || (is_hex && at == 2);
    if (number[at] == '_' && !(follows_digit && has_digit_at(at + 1))) return std::nullopt;
  }
  std::string plain(text);
  std::erase(plain, '_');
  char* end = nullptr;
  const double value = std::strtod(plain.c_str(), &end);
  if (end != plain.data() + plain.size() || std::isinf(value)) return std::nullopt;
  return value;
}

}  // namespace coxswain::api
