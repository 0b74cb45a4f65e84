// Resolves scalars by the rules of YAML 1.1 as kubectl and kube-apiserver apply them.
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>

#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"

namespace coxswain::yaml {
namespace {

constexpr std::string_view kStandardTag = "tag:yaml.org,2002:";

bool is_one_of(std::string_view text, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, text);
}

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// False when there is no digit, or one that is out of range.
bool parse_digits(std::string_view digits, unsigned base, std::uint64_t& out) {
  out = 0;
  for (const char c : digits) {
    unsigned value = 99;
    if (is_digit(c))
      value = static_cast<unsigned>(c - '0');
    else if (c >= 'a' && c <= 'f')
      value = static_cast<unsigned>(c - 'a' + 10);
    else if (c >= 'A' && c <= 'F')
      value = static_cast<unsigned>(c - 'A' + 10);
    if (value >= base) return false;
    if (out > (std::numeric_limits<std::uint64_t>::max() - value) / base) return false;
    out = out * base + value;
  }
  return !digits.empty();
}

// 0x1f, 0o17, 017 and 0b11 are numbers with another base; 08 is not octal, and is read as a decimal.
bool parse_integer(std::string_view text, json::Value& out) {
  const bool has_sign = !text.empty() && (text[0] == '-' || text[0] == '+');
  const bool negative = has_sign && text[0] == '-';
  if (has_sign) text.remove_prefix(1);
  if (text.empty() || !is_digit(text[0])) return false;
  unsigned base = 10;
  if (text.size() > 1 && text[0] == '0') {
    const char kind = text[1];
    base = kind == 'x' || kind == 'X' ? 16 : kind == 'b' || kind == 'B' ? 2 : 8;
    text.remove_prefix(base != 8 || kind == 'o' || kind == 'O' ? 2 : 1);
  }
  std::uint64_t magnitude = 0;
  if (!parse_digits(text, base, magnitude)) return false;
  constexpr std::uint64_t kMin = static_cast<std::uint64_t>(INT64_MAX) + 1;
  if (!negative) {
    if (has_sign && magnitude >= kMin) return false;
    out = json::Value(static_cast<unsigned long>(magnitude));
    return true;
  }
  if (magnitude > kMin) return false;
  out = magnitude == kMin ? json::Value(static_cast<long>(INT64_MIN))
                          : json::Value(-static_cast<long>(magnitude));
  return true;
}

// [-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?
bool is_float(std::string_view text) {
  std::size_t i = 0;
  const auto digits = [&] {
    const std::size_t start = i;
    while (i < text.size() && is_digit(text[i])) ++i;
    return i - start;
  };
  if (i < text.size() && (text[i] == '-' || text[i] == '+')) ++i;
  const std::size_t whole = digits();
  std::size_t fraction = 0;
  if (i < text.size() && text[i] == '.') {
    ++i;
    fraction = digits();
  }
  if (whole + fraction == 0) return false;
  if (i < text.size() && (text[i] == 'e' || text[i] == 'E')) {
    ++i;
    if (i < text.size() && (text[i] == '-' || text[i] == '+')) ++i;
    if (digits() == 0) return false;
  }
  return i == text.size();
}

// JSON has only one number type, so 1.0 and 1e3 become integers, which integer fields accept.
json::Value number_of(double number) {
  constexpr double kWhole = 9007199254740992.0;  // 2^53
  if (number == std::trunc(number) && std::fabs(number) <= kWhole)
    return json::Value(static_cast<long>(number));
  return json::Value(number);
}

}  // namespace

bool is_infinite_or_nan(std::string_view text) {
  if (is_one_of(text, {".nan", ".NaN", ".NAN"})) return true;
  if (!text.empty() && (text[0] == '-' || text[0] == '+')) text.remove_prefix(1);
  return is_one_of(text, {".inf", ".Inf", ".INF"});
}

bool is_timestamp(std::string_view text) {
  if (text.size() < 8 || !std::all_of(text.begin(), text.begin() + 4, is_digit) || text[4] != '-')
    return false;
  std::size_t i = 5;
  const auto number = [&](std::size_t most) {
    const std::size_t start = i;
    while (i < text.size() && is_digit(text[i]) && i - start < most) ++i;
    return i > start;
  };
  const auto skip = [&](std::string_view any) { return i < text.size() && any.contains(text[i]) && ++i > 0; };
  if (!number(2) || !skip("-") || !number(2)) return false;
  if (i == text.size()) return true;
  const bool has_zone = text[i] != ' ';
  if (!skip("Tt ") || !number(2) || !skip(":") || !number(2) || !skip(":") || !number(2)) return false;
  if (skip(".") && !number(9)) return false;
  if (!has_zone || skip("Z")) return i == text.size();
  return skip("+-") && number(2) && skip(":") && number(2) && i == text.size();
}

json::Value resolve_scalar(std::string_view text) {
  if (is_one_of(text, {"", "~", "null", "Null", "NULL"})) return {};
  if (is_one_of(text, {"true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON", "y", "Y"}))
    return json::Value(true);
  if (is_one_of(text, {"false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF", "n", "N"}))
    return json::Value(false);
  const char first = text[0];
  if (first != '-' && first != '+' && first != '.' && !is_digit(first)) return json::Value(text);
  std::string plain(text);
  if (text.contains('_')) {
    if (first == '.' && !(text.size() > 1 && is_digit(text[1]))) return json::Value(text);
    plain.erase(std::remove(plain.begin(), plain.end(), '_'), plain.end());
  }
  json::Value integer;
  if (parse_integer(plain, integer)) return integer;
  if (!is_float(plain)) return json::Value(text);
  const double number = std::strtod(plain.c_str(), nullptr);
  return std::isfinite(number) ? number_of(number) : json::Value(text);
}

Result<json::Value> resolve_tagged(std::string_view tag, std::string_view text) {
  if (!tag.starts_with(kStandardTag)) return json::Value(text);  // "!" (quoted text) and custom tags
  const std::string_view name = tag.substr(kStandardTag.size());
  if (name == "binary") {
    std::string packed(text);
    packed.erase(std::remove_if(packed.begin(), packed.end(), [](char c) { return c == '\n' || c == '\r'; }),
                 packed.end());
    auto bytes = base64_decode(packed);
    if (!bytes) return make_error(ErrorCode::kInvalidArgument, "!!binary value contains invalid base64 data");
    // The bytes become a JSON string, which cannot hold invalid UTF-8.
    std::string quoted;
    json::write_string(*bytes, quoted);
    if (!json::parse(quoted).ok())
      return make_error(
          ErrorCode::kInvalidArgument,
          "!!binary data that is not text cannot be used here: write the base64 text without the tag");
    return json::Value(*std::move(bytes));
  }
  if (!is_one_of(name, {"int", "float", "bool", "null"})) return json::Value(text);
  json::Value value = resolve_scalar(text);
  const bool fits = name == "int"     ? value.is_integer()
                    : name == "float" ? value.is_number()
                    : name == "bool"  ? value.is_bool()
                                      : value.is_null();
  if (!fits)
    return make_error(ErrorCode::kInvalidArgument,
                      "cannot read '" + std::string(text) + "' as !!" + std::string(name));
  return value;
}

Result<std::string> mapping_key(const json::Value& value) {
  if (value.is_string()) return value.as_string();
  if (value.is_bool()) return std::string(value.as_bool() ? "true" : "false");
  if (value.is_integer()) return json::write(value);
  if (!value.is_number())
    return make_error(ErrorCode::kInvalidArgument, "mapping keys must be text or numbers");
  char text[64];
  const auto end = std::to_chars(text, text + sizeof text, static_cast<float>(value.as_double()));
  return std::string(text, end.ptr);
}

}  // namespace coxswain::yaml
