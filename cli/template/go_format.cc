#include "cli/template/go_format.h"

#include <charconv>
#include <cstdio>

#include "cli/terminal.h"
#include "libs/common/base/strings.h"
#include "libs/common/base/utf8.h"

namespace coxswain::cli {
namespace {

constexpr int kMaxWidth = 1'000'000;  // as in Go

// One directive, such as "%-10.3s".
struct Directive {
  std::string flags;
  int width = 0;
  int precision = -1;
  char verb = 'v';
  bool has(char flag) const { return flags.contains(flag); }
};

std::string padded(std::string text, const Directive& d, bool is_number = false) {
  const std::size_t used = d.width == 0 ? 0 : display_width(text);
  if (used >= static_cast<std::size_t>(d.width)) return text;
  if (d.has('-')) return text.append(d.width - used, ' ');
  if (!d.has('0')) return text.insert(0, d.width - used, ' ');
  return text.insert(is_number && text.find_first_of("+- ") == 0 ? 1 : 0, d.width - used, '0');
}

std::string upper(std::string text) {
  for (char& c : text) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
  return text;
}

const char* plus_sign(const Directive& d) {
  return d.has('+') && d.verb != 'v' ? "+" : d.has(' ') ? " " : "";
}

std::optional<std::string> integer_text(const json::Value& value, Directive d) {
  const bool negative = value.type() == json::Type::kInt && value.as_int() < 0;
  std::uint64_t size = value.type() == json::Type::kInt ? value.as_int() : value.as_uint();
  if (d.verb == 'c' || d.verb == 'q') {
    const std::string character = utf8_of(size > 0x10ffff ? 0xfffd : static_cast<char32_t>(size));
    if (d.verb == 'c') return padded(character, d);
    const std::string quoted = go_quoted(character);
    return padded("'" + quoted.substr(1, quoted.size() - 2) + "'", d);
  }
  if (negative) size = 0 - size;
  const std::size_t verb = std::string_view("vdxXob").find(d.verb);
  if (verb == std::string_view::npos) return std::nullopt;
  constexpr int kBases[] = {10, 10, 16, 16, 8, 2};
  constexpr const char* kPrefixes[] = {"", "", "0x", "0X", "0", "0b"};
  char buffer[64];
  std::string digits(buffer, std::to_chars(buffer, buffer + sizeof buffer, size, kBases[verb]).ptr);
  if (d.verb == 'X') digits = upper(digits);
  if (d.precision > static_cast<int>(digits.size())) digits.insert(0, d.precision - digits.size(), '0');
  if (d.precision >= 0) std::erase(d.flags, '0');
  return padded(std::string(negative ? "-" : plus_sign(d)) + (d.has('#') ? kPrefixes[verb] : "") + digits, d,
                true);
}

// The fewest digits that read back as the same number, with an exponent from a million on.
std::string shortest(double number) {
  char buffer[400];
  const double size = number < 0 ? -number : number;
  const auto style =
      size != 0 && (size < 1e-4 || size >= 1e6) ? std::chars_format::scientific : std::chars_format::fixed;
  return {buffer, std::to_chars(buffer, buffer + sizeof buffer, number, style).ptr};
}

std::optional<std::string> float_text(double number, const Directive& d) {
  if (!std::string_view("veEfFgG").contains(d.verb)) return std::nullopt;
  const char verb = d.verb == 'v' ? 'g' : static_cast<char>(d.verb | 32);
  std::string text;
  if (verb == 'g' && d.precision < 0) {
    text = shortest(number);
  } else {
    const int precision = d.precision < 0 ? 6 : d.precision;
    text.resize(precision + 400);
    const char format[] = {'%', '.', '*', verb, 0};
    text.resize(std::snprintf(text.data(), text.size(), format, precision, number));
  }
  if (d.verb < 'a') text = upper(text);
  return padded(text.starts_with('-') ? text : plus_sign(d) + text, d, true);
}

std::optional<std::string> string_text(std::string_view text, const Directive& d) {
  if (d.precision >= 0) {
    std::size_t end = 0;
    for (int i = 0; i < d.precision && end < text.size(); ++i)
      end += std::max<std::size_t>(1, utf8_character(text.substr(end)));
    text = text.substr(0, end);
  }
  if (d.verb == 'q' || (d.verb == 'v' && d.has('#'))) return padded(go_quoted(text), d);
  if (d.verb == 's' || d.verb == 'v') return padded(std::string(text), d);
  if (d.verb == 'x') return padded(hex_encode(text), d);
  if (d.verb == 'X') return padded(upper(hex_encode(text)), d);
  return std::nullopt;
}

// A directive applies to each element of a list or a map.
void write_value(const json::Value& value, const Directive& d, bool nested, std::size_t max_bytes,
                 std::string& out) {
  if (out.size() > max_bytes) return;
  std::optional<std::string> text;
  if (value.is_array() || value.is_object()) {
    const bool as_source = d.verb == 'v' && d.has('#');
    out += as_source ? std::string(go_type(value)) + "{" : value.is_array() ? "[" : "map[";
    const char* separator = "";
    const auto next = [&] { out += std::exchange(separator, as_source ? ", " : " "); };
    for (const json::Member* member : sorted_members(value)) {
      next();
      write_value(member->first, d, true, max_bytes, out);
      out += ':';
      write_value(member->second, d, true, max_bytes, out);
    }
    for (std::size_t i = 0; value.is_array() && i < value.as_array().size(); ++i) {
      next();
      write_value(value.as_array()[i], d, true, max_bytes, out);
    }
    text = as_source ? "}" : "]";
  } else if (value.is_null()) {
    text = nested ? "<nil>" : d.verb == 'v' ? padded("<nil>", d) : std::string("%!") + d.verb + "(<nil>)";
  } else if (value.is_string()) {
    text = string_text(value.as_string(), d);
  } else if (value.is_integer()) {
    text = integer_text(value, d);
  } else if (value.is_number()) {
    text = float_text(value.as_double(), d);
  } else if (d.verb == 't' || d.verb == 'v') {
    text = padded(value.as_bool() ? "true" : "false", d);
  }
  if (text) {
    out += *text;
    return;
  }
  Directive plain = d;
  plain.verb = 'v';
  out += std::string("%!") + d.verb + "(" + go_type(value) + "=";
  write_value(value, plain, false, max_bytes, out);
  out += ')';
}

// Reads the directives of a format, and hands out the arguments.
struct FormatReader {
  std::string_view rest;
  std::span<const json::Value* const> arguments;
  std::size_t next = 0;
  bool reordered = false;

  bool take(char c) {
    if (!rest.starts_with(c)) return false;
    rest.remove_prefix(1);
    return true;
  }
  int digits() {
    int number = 0;
    for (; !rest.empty() && rest[0] >= '0' && rest[0] <= '9'; rest.remove_prefix(1))
      number = std::min(kMaxWidth, number * 10 + (rest[0] - '0'));
    return number;
  }
  void position() {  // "[2]"
    if (!take('[')) return;
    const int number = digits();
    next = take(']') && number > 0 ? number - 1 : arguments.size();
    reordered = true;
  }
  int number() {  // "12", or "*" for the next argument
    position();
    if (!take('*')) return digits();
    const json::Value* value = next < arguments.size() ? arguments[next++] : nullptr;
    if (value == nullptr || value->type() != json::Type::kInt) return 0;
    return static_cast<int>(std::clamp<std::int64_t>(value->as_int(), -kMaxWidth, kMaxWidth));
  }
  Directive directive() {
    Directive d;
    for (; rest.find_first_of("+-# 0") == 0; rest.remove_prefix(1))
      if (!d.has(rest[0])) d.flags += rest[0];
    d.width = number();
    if (d.width < 0) d.flags += '-';
    d.width = std::abs(d.width);
    if (take('.')) d.precision = number();
    position();
    d.verb = rest.empty() ? '\0' : rest[0];
    take(d.verb);
    return d;
  }
};

}  // namespace

std::vector<const json::Member*> sorted_members(const json::Value& object) {
  std::vector<const json::Member*> members;
  if (!object.is_object()) return members;
  for (const json::Member& member : object.as_object()) members.push_back(&member);
  std::sort(members.begin(), members.end(), [](const auto* a, const auto* b) { return a->first < b->first; });
  return members;
}

char32_t first_character(std::string_view text) {
  const std::size_t size = utf8_character(text);
  if (size == 0) return 0xfffd;
  char32_t character = static_cast<unsigned char>(text[0]) & (size == 1 ? 0x7f : 0xff >> (size + 1));
  for (std::size_t i = 1; i < size; ++i) character = character << 6 | (text[i] & 0x3f);
  return character;
}

std::string utf8_of(char32_t character) {
  if (character < 0x80) return std::string(1, static_cast<char>(character));
  if (character > 0x10ffff || (character >= 0xd800 && character < 0xe000)) character = 0xfffd;
  const int more = character < 0x800 ? 1 : character < 0x10000 ? 2 : 3;
  std::string out(1, static_cast<char>(0xff80 >> more | character >> (6 * more)));
  for (int i = more - 1; i >= 0; --i) out += static_cast<char>(0x80 | (character >> (6 * i) & 0x3f));
  return out;
}

std::string go_quoted(std::string_view text) {
  std::string out = "\"";
  while (!text.empty()) {
    const std::size_t size = utf8_character(text);
    const char32_t character = first_character(text);
    if (const std::size_t at = std::string_view("\a\b\f\n\r\t\v\\\"").find(text[0]); at != std::string::npos)
      out += {'\\', "abfnrtv\\\""[at]};
    else if (size == 0 || character < 0x20 || character == 0x7f)
      out += "\\x" + hex_encode(text.substr(0, 1));
    else if (character >= 0x80 && character <= 0xa0)
      out += "\\u00" + hex_encode(text.substr(1, 1));
    else
      out += text.substr(0, size);
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
  return out + "\"";
}

const char* go_type(const json::Value& value) {
  constexpr const char* kNames[] = {"<nil>",   "bool",   "int64",          "uint64",
                                    "float64", "string", "[]interface {}", "map[string]interface {}"};
  return kNames[static_cast<int>(value.type())];
}

std::string go_text(const json::Value& value) {
  std::string out;
  write_value(value, {}, false, std::string::npos, out);
  return out;
}

std::string go_printf(std::string_view format, std::span<const json::Value* const> arguments,
                      std::size_t max_bytes) {
  FormatReader reader{format, arguments};
  std::string out;
  while (!reader.rest.empty() && out.size() <= max_bytes) {
    if (!reader.take('%')) {
      out += reader.rest[0];
      reader.rest.remove_prefix(1);
      continue;
    }
    const Directive d = reader.directive();
    if (d.verb == '\0')
      out += "%!(NOVERB)";
    else if (d.verb == '%')
      out += '%';
    else if (reader.next >= arguments.size())
      out += std::string("%!") + d.verb + (reader.reordered ? "(BADINDEX)" : "(MISSING)");
    else if (d.verb == 'T')
      out += padded(go_type(*arguments[reader.next++]), d);
    else
      write_value(*arguments[reader.next++], d, false, max_bytes, out);
  }
  if (reader.reordered || reader.next >= arguments.size()) return out;
  for (std::size_t i = reader.next; i < arguments.size(); ++i) {
    out += i == reader.next ? "%!(EXTRA " : ", ";
    if (!arguments[i]->is_null()) out += std::string(go_type(*arguments[i])) + "=";
    write_value(*arguments[i], {}, false, max_bytes, out);
  }
  return out + ")";
}

}  // namespace coxswain::cli
