#include "cli/ui/keys.h"

#include <algorithm>
#include <utility>

#include "libs/common/base/utf8.h"

namespace coxswain::cli::ui {
namespace {

// A program in a pod's shell can make the terminal send text, such as its name or the clipboard, and reports
// of the mouse. These are their beginnings, with 7 bits, with 8 bits and in UTF-8.
bool begins_report(std::string_view bytes) {
  constexpr std::string_view kStarts[] = {"\x1b]", "\x1bP", "\x1b_", "\x1b^",    "\x1bX",    "\x1b[M",
                                          "\x90",  "\x9b",  "\x9d",  "\xc2\x90", "\xc2\x9b", "\xc2\x9d"};
  return std::ranges::any_of(kStarts, [&](std::string_view start) { return bytes.starts_with(start); });
}

}  // namespace

bool Key::is_character() const { return utf8_character(name) == name.size(); }

std::size_t KeyReader::read_key(std::string_view bytes, std::string& name) {
  static constexpr std::pair<std::string_view, const char*> kSequences[] = {
      {"A", "up"},    {"B", "down"}, {"C", "right"}, {"D", "left"}, {"H", "home"},  {"F", "end"},
      {"1~", "home"}, {"4~", "end"}, {"7~", "home"}, {"8~", "end"}, {"5~", "pgup"}, {"6~", "pgdn"}};
  const auto first = static_cast<unsigned char>(bytes[0]);
  if (first == 0x1b && bytes.size() == 1) return 0;
  if (first == 0x1b && (bytes[1] == '[' || bytes[1] == 'O')) {
    std::size_t end = 2;
    while (end < bytes.size() && end < 32 && bytes[end] >= 0x20 && bytes[end] < 0x40) ++end;
    if (end == bytes.size()) return 0;
    const std::string_view sequence = bytes.substr(2, end - 1);
    if (sequence == "200~" || sequence == "201~") in_paste_ = sequence == "200~";
    for (const auto& [known, key] : kSequences) {
      if (sequence == known) name = key;
    }
    return bytes[end] == 0x1b ? end : end + 1;
  }
  if (first >= 0x20 && first != 0x7f) {
    name = bytes.substr(0, utf8_character(bytes));
    if (!name.empty()) return name.size();
    const bool may_continue = first >= 0xc2 && bytes.size() < 4 && (bytes.back() & 0x80) != 0;
    return may_continue ? 0 : 1;
  }
  name = first == 0x1b                    ? "esc"
         : first == '\r' || first == '\n' ? "enter"
         : first == '\t'                  ? "tab"
         : first == 0x7f || first == '\b' ? "backspace"
         : first >= 1 && first <= 26      ? std::string("ctrl-") + static_cast<char>('a' + first - 1)
                                          : "";
  return 1;
}

std::vector<Key> KeyReader::feed(std::string_view bytes) {
  pending_ += bytes;
  std::vector<Key> keys;
  std::size_t at = 0;
  while (at < pending_.size()) {
    is_discarding_ |= !in_paste_ && begins_report(std::string_view(pending_).substr(at));
    if (is_discarding_) break;
    Key key{.is_pasted = in_paste_};
    const std::size_t size = read_key(std::string_view(pending_).substr(at), key.name);
    if (size == 0) break;
    at += size;
    if (!key.name.empty() && (!key.is_pasted || key.is_character())) keys.push_back(std::move(key));
  }
  pending_.erase(0, is_discarding_ ? pending_.size() : at);
  return keys;
}

void KeyReader::discard() {
  pending_.clear();
  in_paste_ = false;
  is_discarding_ = true;
}

std::vector<Key> KeyReader::flush() {
  is_discarding_ = false;
  if (std::exchange(pending_, "") == "\x1b") return {Key{"esc"}};
  return {};
}

}  // namespace coxswain::cli::ui
