#include "cli/streams/log_filter.h"

#include <algorithm>
#include <utility>

#include "cli/terminal.h"

namespace coxswain::cli::streams {
namespace {

constexpr std::size_t kLongestColour = 64;

// The number of bytes at the end of `text` that begin a character of UTF-8 without completing it.
std::size_t unfinished_character(std::string_view text) {
  for (std::size_t count = 1; count <= std::min<std::size_t>(3, text.size()); ++count) {
    const auto byte = static_cast<unsigned char>(text[text.size() - count]);
    if ((byte & 0xc0) != 0x80) return byte >= (count == 1 ? 0xc0 : count == 2 ? 0xe0 : 0xf0) ? count : 0;
  }
  return 0;
}

}  // namespace

std::string LogFilter::feed(std::string_view bytes) {
  const std::string text = std::exchange(held_, {}).append(bytes);
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t plain =
        std::min(rest.find_first_of("\x1b\r"), rest.size() - unfinished_character(rest));
    out += printable(rest.substr(0, plain));
    rest.remove_prefix(plain);
    if (rest.starts_with('\r')) {
      out += '\r';
      rest.remove_prefix(1);
      continue;
    }
    const std::string_view start = rest.substr(0, kLongestColour);
    const std::size_t end = start.starts_with("\x1b[") ? start.find_first_not_of("0123456789;:", 2) : 1;
    if (!rest.starts_with('\x1b') || (end >= rest.size() && rest.size() < kLongestColour)) {
      held_ = rest;
      break;
    }
    // grep and compilers send "erase the rest of the line" with each colour.
    const bool stays = start.starts_with("\x1b[K") || (end > 1 && end < start.size() && start[end] == 'm');
    has_coloured_ |= stays;
    out += stays ? rest.substr(0, end + 1) : std::string_view("^[");
    rest.remove_prefix(stays ? end + 1 : 1);
  }
  return out;
}

std::string LogFilter::finish() {
  return printable(std::exchange(held_, {})) + (std::exchange(has_coloured_, false) ? "\x1b[0m" : "");
}

std::string filtered_log_line(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);  // the container has a terminal
  LogFilter filter;
  std::string out;
  for (const char c : filter.feed(line)) out += c == '\r' ? std::string_view("\\r") : std::string_view(&c, 1);
  return out + filter.finish();
}

}  // namespace coxswain::cli::streams
