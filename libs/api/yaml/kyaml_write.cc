// Writes KYAML, the subset of YAML in which indentation has no meaning.
#include <algorithm>
#include <cctype>

#include "libs/api/yaml/quoting.h"
#include "libs/api/yaml/yaml.h"
#include "libs/common/base/strings.h"

namespace coxswain::yaml {
namespace {

constexpr std::size_t kLongestSimpleKey = 1'000;  // parsers look ahead only 1,024 characters for the colon
constexpr std::size_t kMostLevels = 32;           // so the output is at most a small multiple of the value

bool is_plain_key(std::string_view key) {
  const auto is_word = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; };
  if (key.empty() || !is_word(key.front()) || !is_word(key.back()) || !reads_as_string(key)) return false;
  // kubectl also quotes what Go would read as a boolean or a number.
  constexpr std::string_view kWords[] = {"t",  "f",   "true", "false",    "yes", "no",
                                         "on", "off", "inf",  "infinity", "nan", "null"};
  return !std::ranges::contains(kWords, to_lower(key)) &&
         std::ranges::all_of(key, [&](char c) { return is_word(c) || c == '-' || c == '.' || c == '/'; });
}

void append_character(std::string_view text, std::size_t at, const Character& c, std::string& out) {
  if ((is_printable(c.code) || c.code > 0xffff) && c.code != '\n' && c.code != '"' && c.code != '\\' &&
      c.code != 0xa0) {
    out += text.substr(at, c.bytes);
    return;
  }
  const std::string escape = escaped(c.code);
  out += escape.size() > 2 ? escape.substr(0, 2) + to_lower(escape.substr(2)) : escape;
}

void new_line(std::size_t level, std::string& out) {
  out += '\n';
  out.append(2 * std::min(level, kMostLevels), ' ');
}

void write_key(std::string_view key, std::string& out) {
  std::string text;
  if (is_plain_key(key)) {
    text = key;
  } else {
    for (std::size_t i = 0; i < key.size(); i += character_at(key, i).bytes)
      append_character(key, i, character_at(key, i), text);
    text = '"' + text + '"';
  }
  out += (text.size() > kLongestSimpleKey ? "? " : "") + text + ": ";
}

// Each line of a text with several lines gets a line in the output, which ends with a backslash.
void write_text(std::string_view text, std::size_t level, std::string& out) {
  const bool has_lines = text.contains('\n');
  const auto fold = [&] {
    out += '\\';
    new_line(level, out);
  };
  out += '"';
  bool begins_line = has_lines;
  for (std::size_t i = 0; i < text.size();) {
    const Character c = character_at(text, i);
    if (begins_line) {
      fold();
      out += c.code == ' ' || c.code == '\t' ? '\\' : ' ';  // a parser would drop leading blanks
    }
    if (c.code == '\t')
      out += '\t';
    else
      append_character(text, i, c, out);
    begins_line = c.code == '\n';
    i += c.bytes;
  }
  if (has_lines) fold();
  out += '"';
}

void write_value(const json::Value& value, std::size_t level, std::string& out);

void write_list(const json::Array& items, std::size_t level, std::string& out) {
  // The braces of neighbouring objects share a line.
  const bool is_joined =
      std::ranges::all_of(items, [](const json::Value& item) { return item.is_object() || item.is_array(); });
  out += '[';
  for (const json::Value& item : items) {
    if (!is_joined)
      new_line(level + 1, out);
    else if (&item != &items.front())
      out += ", ";
    write_value(item, is_joined ? level : level + 1, out);
    if (!is_joined) out += ',';
  }
  if (!is_joined) new_line(level, out);
  out += ']';
}

void write_value(const json::Value& value, std::size_t level, std::string& out) {
  if (value.is_string()) return write_text(value.as_string(), level + 1, out);
  if (value.is_array()) return write_list(value.as_array(), level, out);
  if (!value.is_object() || value.as_object().empty()) return json::write_to(value, out);
  std::vector<const json::Member*> members;
  for (const json::Member& member : value.as_object()) members.push_back(&member);
  std::ranges::sort(members, {}, [](const json::Member* member) { return std::string_view(member->first); });
  out += '{';
  for (const json::Member* member : members) {
    new_line(level + 1, out);
    write_key(member->first, out);
    write_value(member->second, level + 1, out);
    out += ',';
  }
  new_line(level, out);
  out += '}';
}

}  // namespace

std::string write_kyaml(const json::Value& value) {
  std::string out = "---\n";
  write_value(value, 0, out);
  return out + '\n';
}

}  // namespace coxswain::yaml
