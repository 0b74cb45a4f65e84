// Functions of strings. Their indexes count characters, not bytes.
#include <algorithm>
#include <cstring>
#include <string>

#include "libs/api/cel/functions.h"

namespace coxswain::api::cel {
namespace {

constexpr std::size_t kNowhere = std::string_view::npos;

bool starts_character(char c) { return (c & 0xc0) != 0x80; }
std::int64_t characters(std::string_view text) {
  return std::count_if(text.begin(), text.end(), starts_character);
}

std::size_t next_character(std::string_view text, std::size_t at) {
  do {
    ++at;
  } while (at < text.size() && !starts_character(text[at]));
  return at;
}

// Where the character `index` starts. The index after the last character is the end of the text.
std::size_t offset_of(std::string_view text, std::int64_t index) {
  std::size_t at = 0;
  for (; index > 0 && at < text.size(); --index) at = next_character(text, at);
  return index == 0 ? at : kNowhere;
}

// memmem() takes linear time; std::string_view::find() does not.
std::size_t search(std::string_view text, std::string_view part, std::size_t from = 0) {
  const void* found = memmem(text.data() + from, text.size() - from, part.data(), part.size());
  return found == nullptr ? kNowhere
                          : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

Value out_of_range(Machine& machine, std::int64_t index) {
  return machine.error("index out of range: " + std::to_string(index));
}

Value size(Machine& machine, Arguments a) {
  if (a[0].kind != Kind::kString) return integer_value(a[0].size);
  machine.scan(a[0].size);
  return integer_value(characters(a[0].text()));
}

Value char_at(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text();
  machine.scan(text.size());
  const std::size_t at = offset_of(text, a[1].integer);
  return at == kNowhere ? out_of_range(machine, a[1].integer)
                        : text_view(text.substr(at, next_character(text, at) - at));
}

// The result of a search that starts at no character of the text.
Value search_outside(Machine& machine, Arguments a) {
  if (a[1].size == 0) return integer_value(a[2].integer);
  return a[2].integer < 0 ? out_of_range(machine, a[2].integer) : integer_value(-1);
}

Value index_of(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text();
  const std::size_t from = offset_of(text, a[2].integer);
  if (from >= text.size()) return search_outside(machine, a);
  const std::size_t at = search(text, a[1].text(), from);
  return integer_value(at == kNowhere ? -1 : characters(text.substr(0, at)));
}

Value last_index_of(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text();
  const std::size_t from = a[2].kind == Kind::kInt ? offset_of(text, a[2].integer) : text.size();
  if (a[2].kind == Kind::kInt && from >= text.size()) return search_outside(machine, a);
  if (!machine.scan(times(text.size(), a[1].size) / 16)) return Machine::stop();
  const std::size_t at = text.rfind(a[1].text(), from);
  return integer_value(at == kNowhere ? -1 : characters(text.substr(0, at)));
}

template <char kFrom, char kTo>
Value change_case(Machine& machine, Arguments a) {
  std::string text(a[0].text());
  for (char& c : text) {
    if (c >= kFrom && c < kFrom + 26) c = static_cast<char>(c - kFrom + kTo);
  }
  return machine.text(text);
}

Value replace(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text(), old = a[1].text(), fresh = a[2].text();
  std::string result;
  std::size_t done = 0;
  for (std::int64_t count = 0; a[3].kind != Kind::kInt || count != a[3].integer; ++count) {
    // An empty search string matches before every character, and at the end of the text.
    const std::size_t at = !old.empty() ? search(text, old, done)
                           : count == 0 ? 0
                                        : next_character(text, done);
    if (at > text.size()) break;
    if (!machine.scan(fresh.size() + Meter::kBytesPerStep)) return Machine::stop();
    result.append(text.substr(done, at - done)).append(fresh);
    done = at + old.size();
  }
  return machine.text(result.append(text.substr(done)));
}

Value split(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text(), separator = a[1].text();
  const std::size_t most = a[2].kind == Kind::kInt && a[2].integer >= 0 ? a[2].natural : kNowhere;
  std::vector<Value> parts;
  if (most == 0 || (text.empty() && separator.empty())) return machine.list(parts);
  std::size_t done = 0;
  while (parts.size() + 1 < most && machine.scan(sizeof(Value))) {
    const std::size_t at = separator.empty() ? next_character(text, done) : search(text, separator, done);
    if (at >= text.size()) break;
    parts.push_back(text_view(text.substr(done, at - done)));
    done = at + separator.size();
  }
  parts.push_back(text_view(text.substr(done)));
  return machine.list(parts);
}

Value substring(Machine& machine, Arguments a) {
  const std::string_view text = a[0].text();
  const bool has_end = a[2].kind == Kind::kInt;
  if (has_end && a[1].integer > a[2].integer) {
    return machine.error("invalid substring range. start: " + std::to_string(a[1].integer) +
                         ", end: " + std::to_string(a[2].integer));
  }
  const std::size_t start = offset_of(text, a[1].integer),
                    end = has_end ? offset_of(text, a[2].integer) : text.size();
  if (start == kNowhere || end == kNowhere)
    return out_of_range(machine, a[start == kNowhere ? 1 : 2].integer);
  return text_view(text.substr(start, end - start));
}

// The white space of Unicode.
bool is_space(std::string_view character) {
  if (character.size() == 1) return character[0] == ' ' || (character[0] >= '\t' && character[0] <= '\r');
  if (character >= "\u2000" && character <= "\u200a") return true;
  constexpr std::string_view kOthers[] = {"\xc2\x85", "\u00a0", "\u1680", "\u2028",
                                          "\u2029",   "\u202f", "\u205f", "\u3000"};
  return std::find(std::begin(kOthers), std::end(kOthers), character) != std::end(kOthers);
}

Value trim(Machine&, Arguments a) {
  std::string_view text = a[0].text();
  while (!text.empty() && is_space(text.substr(0, next_character(text, 0))))
    text.remove_prefix(next_character(text, 0));
  while (!text.empty()) {
    std::size_t last = text.size() - 1;
    while (last > 0 && !starts_character(text[last])) --last;
    if (!is_space(text.substr(last))) break;
    text = text.substr(0, last);
  }
  return text_view(text);
}

Value join(Machine& machine, Arguments a) {
  const std::string_view separator = a[1].kind == Kind::kString ? a[1].text() : "";
  std::string result;
  for (std::size_t i = 0; i < a[0].size; ++i) {
    const Value part = machine.item(a[0], i);
    if (part.kind != Kind::kString)
      return machine.error("join: invalid input: " + std::string(type_name(part)));
    if (!machine.scan(part.size + separator.size() + Meter::kBytesPerStep)) return Machine::stop();
    result.append(i == 0 ? "" : separator).append(part.text());
  }
  machine.charge(cost_of(Cost::kScanTwice, result.size(), 0));
  return machine.text(result);
}

Value escape_key(Machine& machine, Arguments a) {
  std::string key;
  for (const char c : a[0].text()) key += c == '~' ? "~0" : c == '/' ? "~1" : std::string_view(&c, 1);
  return machine.text(key);
}

constexpr FunctionDefinition kFunctions[] = {
    {"size($) int", size, Cost::kUnit, Estimate::kPlain, "string bytes"},
    {"size(list<A>) int", size},
    {"size(map<A, B>) int", size},
    {"($).size() int", size, Cost::kUnit, Estimate::kPlain, "string bytes"},
    {"(list<A>).size() int", size},
    {"(map<A, B>).size() int", size},
    {"(string).contains(string) bool",
     [](Machine&, Arguments a) { return bool_value(search(a[0].text(), a[1].text()) != kNowhere); },
     Cost::kSearch},
    {"(string).startsWith(string) bool",
     [](Machine&, Arguments a) { return bool_value(a[0].text().starts_with(a[1].text())); },
     Cost::kScanSecond},
    {"(string).endsWith(string) bool",
     [](Machine&, Arguments a) { return bool_value(a[0].text().ends_with(a[1].text())); }, Cost::kScanSecond},
    {"(string).charAt(int) string", char_at},
    {"(string).indexOf(string) int", index_of, Cost::kScan},
    {"(string).indexOf(string, int) int", index_of, Cost::kScan},
    {"(string).lastIndexOf(string) int", last_index_of, Cost::kScan},
    {"(string).lastIndexOf(string, int) int", last_index_of, Cost::kScan},
    {"(string).lowerAscii() string", change_case<'A', 'a'>, Cost::kScan, Estimate::kFirst},
    {"(string).upperAscii() string", change_case<'a', 'A'>, Cost::kScan, Estimate::kFirst},
    {"(string).replace(string, string) string", replace, Cost::kScanTwice, Estimate::kReplaced},
    {"(string).replace(string, string, int) string", replace, Cost::kScanTwice, Estimate::kReplaced},
    {"(string).split(string) list<string>", split, Cost::kScanTwice, Estimate::kSplit},
    {"(string).split(string, int) list<string>", split, Cost::kScanTwice, Estimate::kSplit},
    {"(string).substring(int) string", substring, Cost::kScan, Estimate::kFirst},
    {"(string).substring(int, int) string", substring, Cost::kScan, Estimate::kFirst},
    {"(string).trim() string", trim, Cost::kScan, Estimate::kFirst},
    {"(list<string>).join() string", join, Cost::kScan, Estimate::kJoined},
    {"(list<string>).join(string) string", join, Cost::kScan, Estimate::kJoined},
    {"jsonpatch.escapeKey(string) string", escape_key, Cost::kScan, Estimate::kFirst},
};

}  // namespace

std::span<const FunctionDefinition> string_functions() { return kFunctions; }

}  // namespace coxswain::api::cel
