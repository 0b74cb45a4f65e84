// Writes YAML exactly as kubectl and kube-apiserver do, with the same quoting and line breaks. So a file does
// not change when another of these tools rewrites it, and all of them read the same values.
#include <algorithm>
#include <charconv>
#include <cstdint>

#include "libs/api/yaml/quoting.h"
#include "libs/api/yaml/yaml.h"

namespace coxswain::yaml {
namespace {

constexpr std::size_t kLongestPlainKey = 128;  // a longer key stands alone, after "? "
// Deep in a value, the indentation can be a hundred times as long as the line. A list, object or text is
// written on one line if the total indentation would exceed this plus kSpacesPerByte for each byte of text.
constexpr std::size_t kFreeSpaces = 1024 * 1024;
constexpr std::size_t kSpacesPerByte = 2;

enum class Style { kPlain, kSingleQuoted, kDoubleQuoted, kLiteral };

// Whether the text has a YAML indicator character at a position where it has a meaning.
bool has_indicator(std::string_view text) {
  const auto blank_after = [&](std::size_t i) {
    return i + 1 >= text.size() || text[i + 1] == ' ' || text[i + 1] == '\t';
  };
  const auto blank_before = [&](std::size_t i) {
    return text[i - 1] == ' ' || text[i - 1] == '\t' || text[i - 1] == '\n';
  };
  if (text.starts_with("---") || text.starts_with("...")) return true;
  if (std::string_view("#,[]{}&*!|>'\"%@`").contains(text[0])) return true;
  if ((text[0] == '?' || text[0] == '-') && blank_after(0)) return true;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == ':' && blank_after(i)) return true;
    if (text[i] == '#' && i > 0 && blank_before(i)) return true;
  }
  return false;
}

Style style_of(std::string_view text, bool is_key) {
  if (text.empty()) return Style::kDoubleQuoted;
  bool printable = true, space_before_break = false;
  for (std::size_t i = 0; i < text.size();) {
    const Character c = character_at(text, i);
    printable &= is_printable(c.code);
    space_before_break |= c.code == '\n' && i > 0 && text[i - 1] == ' ';
    i += c.bytes;
  }
  if (!printable || space_before_break) return Style::kDoubleQuoted;
  if (text.contains('\n')) return text.back() == ' ' || is_key ? Style::kDoubleQuoted : Style::kLiteral;
  if (!reads_as_string(text)) return Style::kDoubleQuoted;
  if (text.front() == ' ' || text.back() == ' ' || has_indicator(text)) return Style::kSingleQuoted;
  return Style::kPlain;
}

// The digits at the beginning of `text`.
std::string_view leading_number(std::string_view text) {
  std::size_t end = 0;
  while (end < text.size() && text[end] >= '0' && text[end] <= '9') ++end;
  return text.substr(0, end);
}

// The order of keys: symbols come before numbers, numbers before letters, and a2 before a10.
bool key_less(std::string_view a, std::string_view b) {
  const auto rank = [](char c) {
    const char lower = static_cast<char>(c | 0x20);
    return c >= '0' && c <= '9'                                                      ? 1
           : (lower >= 'a' && lower <= 'z') || static_cast<unsigned char>(c) >= 0x80 ? 2
                                                                                     : 0;
  };
  while (!a.empty() && !b.empty()) {
    if (rank(a[0]) != rank(b[0])) return rank(a[0]) < rank(b[0]);
    const std::string_view an = leading_number(a), bn = leading_number(b);
    const auto value = [](std::string_view digits) {
      return digits.substr(std::min(digits.find_first_not_of('0'), digits.size()));
    };
    if (value(an) != value(bn))
      return value(an).size() != value(bn).size() ? value(an).size() < value(bn).size()
                                                  : value(an) < value(bn);
    if (an.size() != bn.size()) return an.size() < bn.size();
    if (an.empty() && a[0] != b[0])
      return static_cast<unsigned char>(a[0]) < static_cast<unsigned char>(b[0]);
    a.remove_prefix(std::max<std::size_t>(an.size(), 1));
    b.remove_prefix(std::max<std::size_t>(bn.size(), 1));
  }
  return a.size() < b.size();
}

class Writer {
 public:
  Writer(bool sort_keys, std::size_t width) : sort_keys_(sort_keys), width_(width) {}

  // Writes at column `indent`. The output must already be at that column.
  void write_node(const json::Value& value, std::size_t indent) {
    if (is_block(value, indent))
      write_block(value, indent);
    else
      write_on_line(value, indent);
  }

  std::string take() { return std::move(out_); }

 private:
  static bool is_leaf(const json::Value& value) {
    return !(value.is_object() && !value.as_object().empty()) &&
           !(value.is_array() && !value.as_array().empty());
  }

  void new_line(std::size_t indent) { out_ += '\n' + std::string(indent, ' '); }

  // Whether the indentation of this many lines fits into the indentation limit. If so, adds it to the total.
  bool may_indent(std::size_t lines, std::size_t indent) {
    if (spaces_ + lines * indent > kFreeSpaces + kSpacesPerByte * text_bytes_) return false;
    spaces_ += lines * indent;
    return true;
  }

  // Whether each element of the value gets a line of its own.
  bool is_block(const json::Value& value, std::size_t indent) {
    if (is_leaf(value)) return false;
    return may_indent(value.is_array() ? value.as_array().size() : value.as_object().size(), indent);
  }

  void write_block(const json::Value& value, std::size_t indent) {
    if (value.is_array())
      write_sequence(value, indent);
    else
      write_mapping(value, indent);
  }

  void write_on_line(const json::Value& value, std::size_t indent) {
    if (is_leaf(value))
      write_leaf(value, indent);
    else
      write_flow(value);
    end_line();
  }

  // [1, 2] and {"a": 1}.
  void write_flow(const json::Value& value) {
    if (value.is_string()) return write_quoted(value.as_string());
    if (is_leaf(value)) return write_leaf(value, 0);
    const bool is_list = value.is_array();
    const std::size_t start = out_.size() + 1;
    out_ += is_list ? '[' : '{';
    if (is_list) {
      for (const json::Value& item : value.as_array()) {
        if (out_.size() != start) out_ += ", ";
        write_flow(item);
      }
    } else {
      for (const json::Member* member : members(value)) {
        if (out_.size() != start) out_ += ", ";
        if (member->first.size() > kLongestPlainKey) out_ += "? ";
        write_quoted(member->first);
        out_ += ": ";
        write_flow(member->second);
      }
    }
    out_ += is_list ? ']' : '}';
  }

  void write_quoted(std::string_view text) {
    out_ += '"';
    for (std::size_t i = 0; i < text.size();) {
      const Character c = character_at(text, i);
      if (needs_escape(c.code))
        write_escaped(c.code);
      else
        out_ += text.substr(i, c.bytes);
      i += c.bytes;
    }
    out_ += '"';
  }

  static bool needs_escape(std::uint32_t code) {
    return !is_printable(code) || code == '\n' || code == '"' || code == '\\';
  }

  // A literal block with trailing empty lines has already written its final newline.
  void end_line() {
    if (!line_ended_) out_ += '\n';
    line_ended_ = false;
  }

  std::vector<const json::Member*> members(const json::Value& value) const {
    std::vector<const json::Member*> list;
    for (const json::Member& member : value.as_object()) list.push_back(&member);
    if (sort_keys_) {
      std::sort(list.begin(), list.end(),
                [](const auto* a, const auto* b) { return key_less(a->first, b->first); });
    }
    return list;
  }

  void write_mapping(const json::Value& value, std::size_t indent) {
    bool first = true;
    for (const json::Member* member : members(value)) {
      if (!first) out_.append(indent, ' ');
      first = false;
      const auto& [key, child] = *member;
      if (key.size() > kLongestPlainKey || key.find_first_of("\n\r") != std::string::npos) {
        out_ += "? ";
        write_string(key, indent + 2, false);
        end_line();
        out_.append(indent, ' ');
        out_ += ": ";
        write_node(child, indent + 2);
        continue;
      }
      write_string(key, indent, true);
      out_ += ':';
      // Lists are not indented relative to their key.
      const std::size_t below = child.is_array() ? indent : indent + 2;
      if (is_block(child, below)) {
        new_line(below);
        write_block(child, below);
      } else {
        out_ += ' ';
        write_on_line(child, indent + 2);
      }
    }
  }

  void write_sequence(const json::Value& value, std::size_t indent) {
    bool first = true;
    for (const json::Value& item : value.as_array()) {
      if (!first) out_.append(indent, ' ');
      first = false;
      out_ += "- ";
      write_node(item, indent + 2);
    }
  }

  void write_leaf(const json::Value& value, std::size_t indent) {
    if (value.is_array())
      out_ += "[]";
    else if (value.is_object())
      out_ += "{}";
    else if (value.is_string())
      write_string(value.as_string(), std::max<std::size_t>(indent, 2), false);
    else if (value.type() == json::Type::kDouble)
      write_number(value.as_double());
    else
      json::write_to(value, out_);
  }

  // Writes the shortest text that parses to the same number. A million or more is written with an exponent.
  void write_number(double number) {
    char text[64];
    const auto end = std::to_chars(text, text + sizeof text, number, std::chars_format::scientific).ptr;
    const std::string_view scientific(text, static_cast<std::size_t>(end - text));
    const std::size_t e = scientific.find('e');
    int exponent = 0;
    if (e != std::string_view::npos) {
      const std::size_t digits = e + (text[e + 1] == '+' ? 2 : 1);
      std::from_chars(text + digits, end, exponent);
    }
    if (exponent < -4 || exponent >= 6) {
      out_ += scientific;
      return;
    }
    const auto plain_end = std::to_chars(text, text + sizeof text, number, std::chars_format::fixed).ptr;
    out_.append(text, static_cast<std::size_t>(plain_end - text));
  }

  void write_string(std::string_view text, std::size_t indent, bool is_key) {
    Style style = style_of(text, is_key);
    text_bytes_ += text.size();
    if (style == Style::kLiteral) {
      if (may_indent(static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')) + 1, indent))
        return write_literal(text, indent);
      style = Style::kDoubleQuoted;
    }
    column_ = 0;
    for (std::size_t i = out_.size(); i > 0 && out_[i - 1] != '\n'; --i)
      column_ += (static_cast<unsigned char>(out_[i - 1]) & 0xc0) != 0x80 ? 1 : 0;
    if (style == Style::kSingleQuoted) put('\'');
    if (style == Style::kDoubleQuoted) put('"');
    bool after_space = false;
    for (std::size_t i = 0; i < text.size();) {
      const Character c = character_at(text, i);
      const bool may_break = !is_key && !after_space && width_ != 0 && column_ > width_;
      after_space = c.code == ' ';
      if (after_space && may_break && breaks_at(text, i, style) && may_indent(1, indent)) {
        new_line(indent);
        column_ = indent;
        if (style == Style::kDoubleQuoted && text[i + 1] == ' ') put('\\');
      } else if (style == Style::kDoubleQuoted && needs_escape(c.code)) {
        write_escaped(c.code);
      } else {
        if (style == Style::kSingleQuoted && c.code == '\'') put('\'');
        out_ += text.substr(i, c.bytes);
        ++column_;
      }
      i += c.bytes;
    }
    if (style == Style::kSingleQuoted) put('\'');
    if (style == Style::kDoubleQuoted) put('"');
  }

  // Whether the space at `i` may become a line break, which reads back as a space.
  static bool breaks_at(std::string_view text, std::size_t i, Style style) {
    if (i == 0 || i + 1 >= text.size()) return false;
    return style == Style::kDoubleQuoted || text[i + 1] != ' ';
  }

  void put(char c) {
    out_ += c;
    ++column_;
  }

  void write_escaped(std::uint32_t code) {
    const std::string text = escaped(code);
    column_ += text.size();
    out_ += text;
  }

  void write_literal(std::string_view text, std::size_t indent) {
    out_ += '|';
    if (text[0] == ' ' || text[0] == '\n') out_ += '2';
    const bool ends = text.back() == '\n';
    const bool ends_twice = ends && (text.size() == 1 || text[text.size() - 2] == '\n');
    out_ += ends_twice ? "+" : ends ? "" : "-";
    out_ += '\n';
    bool at_line_start = true;
    for (const char c : text) {
      if (at_line_start && c != '\n') out_.append(indent, ' ');
      at_line_start = c == '\n';
      out_ += c;
    }
    line_ended_ = ends;
  }

  const bool sort_keys_;
  const std::size_t width_;
  std::string out_;
  std::size_t column_ = 0;
  std::size_t spaces_ = 0;      // the total indentation so far
  std::size_t text_bytes_ = 0;  // the total size of keys and strings so far
  bool line_ended_ = false;
};

}  // namespace

std::string write(const json::Value& value, bool sort_keys, std::size_t width) {
  Writer writer(sort_keys, width);
  writer.write_node(value, 0);
  return writer.take();
}

}  // namespace coxswain::yaml
