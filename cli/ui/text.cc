#include "cli/ui/text.h"

#include <algorithm>
#include <clocale>
#include <cwchar>

#include "cli/terminal.h"
#include "libs/common/base/utf8.h"

namespace coxswain::cli::ui {
namespace {

// Removes the first character from `text`, and returns its width.
std::size_t take_character(std::string_view& text) {
  const std::string_view bytes = text.substr(0, std::max<std::size_t>(utf8_character(text), 1));
  text.remove_prefix(bytes.size());
  if (bytes.size() == 1) return 1;
  // The table of widths in the C library needs a locale with UTF-8, which the user's may not be.
  static const locale_t unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
  wchar_t code = bytes[0] & (0xff >> (bytes.size() + 1));
  for (const char byte : bytes.substr(1)) code = code << 6 | (byte & 0x3f);
  const locale_t before = ::uselocale(unicode);
  const int width = ::wcwidth(code);
  ::uselocale(before);
  return width < 0 ? 1 : static_cast<std::size_t>(width);
}

std::string encoded_line(const Line& line, std::size_t width, bool colours) {
  static constexpr const char* kStyles[] = {"", ";1", ";2", ";31", ";32", ";33", ";34", ";36"};
  std::string out;
  std::size_t used = 0;
  for (const Span& span : line) {
    const std::string safe = printable_line(span.text);
    const std::string_view text = start_of(safe, width - used);
    const bool is_styled = colours || span.colour == Colour::kBold;
    out += "\x1b[0" + std::string(is_styled ? kStyles[static_cast<int>(span.colour)] : "") +
           (span.inverse ? ";7m" : "m");
    out += text;
    const std::size_t cells = cells_of(text);
    used += cells;
    if (used == width || text.size() < safe.size()) break;
    // Terminals disagree about the width of some characters. This keeps the next column in its place.
    if (cells != text.size()) out += "\x1b[" + std::to_string(used + 1) + "G";
  }
  return out + (used < width ? "\x1b[0m\x1b[K" : "\x1b[0m");
}

}  // namespace

std::size_t cells_of(std::string_view text) {
  std::size_t cells = 0;
  while (!text.empty()) cells += take_character(text);
  return cells;
}

std::size_t cells_of(const Line& line) {
  std::size_t cells = 0;
  for (const Span& span : line) cells += cells_of(span.text);
  return cells;
}

std::string_view start_of(std::string_view text, std::size_t cells) {
  std::size_t used = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t bytes = text.size() - rest.size();
    if ((used += take_character(rest)) > cells) return text.substr(0, bytes);
  }
  return text;
}

std::string fitted(std::string_view text, std::size_t cells) {
  std::string out(start_of(text, cells));
  if (out.size() < text.size() && cells > 0) out = std::string(start_of(text, cells - 1)) + "…";
  return out.append(cells - cells_of(out), ' ');
}

std::vector<std::string_view> wrapped(std::string_view text, std::size_t cells) {
  std::vector<std::string_view> parts;
  do {
    std::string_view part = start_of(text, std::max<std::size_t>(cells, 10));
    const std::size_t space = part.rfind(' ');
    if (part.size() < text.size() && space != part.npos && space > part.size() * 2 / 3)
      part = part.substr(0, space + 1);
    parts.push_back(part);
    text.remove_prefix(part.size());
  } while (!text.empty());
  return parts;
}

std::string clean_line(std::string_view raw) {
  if (raw.ends_with('\r')) raw.remove_suffix(1);
  const std::string_view text = utf8_start(raw, 16 * 1024);
  std::string out;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::size_t end =
        text.substr(at).starts_with("\x1b[") ? text.find_first_not_of("0123456789;", at + 2) : text.npos;
    if (end != text.npos && text[end] == 'm')
      at = end;
    else if (text[at] == '\t')
      out.append(4 - out.size() % 4, ' ');
    else
      out += text[at];
  }
  return printable_line(out) + (text.size() < raw.size() ? "… (cut)" : "");
}

std::string Painter::paint(const std::vector<Line>& lines, std::size_t width) {
  std::string out;
  shown_.resize(lines.size());
  for (std::size_t i = 0; i < lines.size(); ++i) {
    std::string bytes = encoded_line(lines[i], width, colours_);
    if (bytes == shown_[i]) continue;
    out += "\x1b[" + std::to_string(i + 1) + "H" + bytes;
    shown_[i] = std::move(bytes);
  }
  return out;
}

}  // namespace coxswain::cli::ui
