// Writes values as compact text. RapidJSON's Writer would make the same text, but it appends one byte at a
// time.
#include <charconv>

#include "libs/common/base/utf8.h"
#include "libs/common/json/escapes.h"
#include "libs/common/json/json.h"

namespace coxswain::json {
namespace {

template <typename Integer>
void write_integer(Integer number, std::string& out) {
  char digits[20];
  out.append(digits, std::to_chars(digits, digits + sizeof digits, number).ptr);
}

// For a quote, a backslash or a control character.
void write_escape(char c, std::string& out) {
  constexpr std::string_view kWithLetter = "\"\\\b\f\n\r\t", kLetters = "\"\\bfnrt";
  constexpr std::string_view kHex = "0123456789ABCDEF";
  out += '\\';
  if (const std::size_t at = kWithLetter.find(c); at != std::string_view::npos) {
    out += kLetters[at];
    return;
  }
  out += "u00";
  out += kHex[c / 16];
  out += kHex[c % 16];
}

void append_start(const Value& value, std::size_t max_bytes, std::string& out) {
  if (value.is_string()) {
    write_string(utf8_start(value.as_string(), max_bytes), out);
  } else if (value.is_array()) {
    out += '[';
    for (const Value& item : value.as_array()) {
      if (out.size() > max_bytes) break;
      if (out.back() != '[') out += ',';
      append_start(item, max_bytes, out);
    }
    out += ']';
  } else if (value.is_object()) {
    out += '{';
    for (const Member& member : value.as_object()) {
      if (out.size() > max_bytes) break;
      if (out.back() != '{') out += ',';
      write_string(utf8_start(member.first, max_bytes), out);
      out += ':';
      append_start(member.second, max_bytes, out);
    }
    out += '}';
  } else {
    write_to(value, out);
  }
}

}  // namespace

std::string write_start(const Value& value, std::size_t max_bytes) {
  std::string out;
  append_start(value, max_bytes, out);
  if (out.size() <= max_bytes) return out;
  return std::string(utf8_start(out, max_bytes)) + "...";
}

std::string write(const Value& value) {
  std::string out;
  write_to(value, out);
  return out;
}

void write_to(const Value& value, std::string& out) {
  switch (value.type()) {
    case Type::kNull:
      out += "null";
      return;
    case Type::kBool:
      out += value.as_bool() ? "true" : "false";
      return;
    case Type::kInt:
      return write_integer(value.as_int(), out);
    case Type::kUint:
      return write_integer(value.as_uint(), out);
    case Type::kDouble:
      out += write_pretty(value);  // RapidJSON finds the shortest digits
      return;
    case Type::kString:
      return write_string(value.as_string(), out);
    case Type::kArray:
      out += '[';
      for (const Value& item : value.as_array()) {
        if (&item != &value.as_array().front()) out += ',';
        write_to(item, out);
      }
      out += ']';
      return;
    case Type::kObject:
      out += '{';
      for (const Member& member : value.as_object()) {
        if (&member != &*value.as_object().begin()) out += ',';
        write_string(member.first, out);
        out += ':';
        write_to(member.second, out);
      }
      out += '}';
      return;
  }
}

void write_string(std::string_view text, std::string& out) {
  out += '"';
  while (true) {
    const std::size_t plain = bytes_before_escape(text);
    out += text.substr(0, plain);
    if (plain == text.size()) break;
    write_escape(text[plain], out);
    text.remove_prefix(plain + 1);
  }
  out += '"';
}

}  // namespace coxswain::json
