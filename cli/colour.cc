#include "cli/colour.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "libs/common/base/strings.h"

namespace coxswain::cli {
namespace {

std::string colour_flag = "auto";

bool is_listed(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::contains(words, word);
}

// Removes the first line from `text`, and returns it with its line break.
std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
  text.remove_prefix(line.size());
  return line;
}

// The length of the key at the start of `line`, without its colon; 0 when there is none.
std::size_t key_length(std::string_view line) {
  std::size_t end = 0;
  if (line.starts_with('"') || line.starts_with('\'')) {
    for (end = 1; end < line.size() && line[end] != line[0];) end += line[end] == '\\' ? 2 : 1;
    ++end;
  } else {
    end = std::min(line.find(": "), line.find(":\n"));
  }
  return end < line.size() && line[end] == ':' ? end : 0;
}

}  // namespace

Argument colour_argument() {
  return {"--color",
          &colour_flag,
          "When to use colours (default: auto, on a terminal unless NO_COLOR is set)",
          {.one_of = {"auto", "always", "never"}, .without_value = "always"}};
}

bool stdout_is_terminal() {
  static const bool is_terminal = isatty(STDOUT_FILENO) == 1;
  return is_terminal;
}

bool stderr_is_terminal() { return isatty(STDERR_FILENO) == 1; }

void hint(std::string_view text) {
  if (stderr_is_terminal()) complain(text);
}

bool colours_are_on() {
  if (colour_flag != "auto") return colour_flag == "always";
  const char *off = std::getenv("NO_COLOR"), *terminal = std::getenv("TERM");
  return stdout_is_terminal() && (off == nullptr || *off == '\0') && terminal != nullptr &&
         std::string_view(terminal) != "dumb";
}

Colour colour_of_status(std::string_view word) {
  if (is_listed(word, {"Running", "Ready", "Active", "Bound", "Available", "Healthy", "Approved,Issued"}))
    return Colour::kGreen;
  if (is_listed(word, {"Completed", "Complete", "Succeeded", "<none>", "<unset>"})) return Colour::kFaint;
  if (word.starts_with("Err") || word.starts_with("Failed") || word.starts_with("NotReady") ||
      word.ends_with("Error") || word.ends_with("BackOff") ||
      is_listed(word, {"OOMKilled", "Evicted", "Lost", "Unhealthy", "Denied", "InvalidImageName"}))
    return Colour::kRed;
  if (word.starts_with("Init:") || word.ends_with("SchedulingDisabled") ||
      is_listed(word, {"Pending", "Terminating", "ContainerCreating", "PodInitializing", "SchedulingGated",
                       "Unknown", "Warning", "Released", "Suspended", "<pending>", "<unknown>"}))
    return Colour::kYellow;
  const std::size_t slash = word.find('/');
  if (slash == std::string_view::npos) return Colour::kNone;
  const auto ready = parse_uint64(word.substr(0, slash)), wanted = parse_uint64(word.substr(slash + 1));
  return ready && wanted && *ready < *wanted ? Colour::kYellow : Colour::kNone;
}

std::string painted(std::string_view text, Colour colour) {
  static constexpr const char* kCodes[] = {"", "1", "2", "31", "32", "33", "34", "36"};
  if (colour == Colour::kNone || text.empty() || !colours_are_on()) return std::string(text);
  return "\x1b[" + std::string(kCodes[static_cast<int>(colour)]) + "m" + std::string(text) + "\x1b[0m";
}

std::string painted_table(std::string_view table, bool has_header) {
  if (!colours_are_on()) return std::string(table);
  std::string out;
  if (has_header) {
    const std::size_t end = std::min(table.find('\n'), table.size());
    out = painted(table.substr(0, end), Colour::kBold);
    table.remove_prefix(end);
  }
  while (!table.empty()) {
    std::string_view line = take_line(table);
    while (!line.empty()) {
      const std::size_t end = std::min({line.find("  "), line.find('\n'), line.size()});
      const std::size_t next = std::min(line.find_first_not_of(" \n", end), line.size());
      out += painted(line.substr(0, end), colour_of_status(line.substr(0, end)));
      out += line.substr(end, next - end);
      line.remove_prefix(next);
    }
  }
  return out;
}

std::string painted_document(std::string_view text) {
  if (!colours_are_on()) return std::string(text);
  std::string out;
  std::size_t text_below = std::string_view::npos;  // lines with more indentation continue a text
  while (!text.empty()) {
    const std::string_view line = take_line(text);
    const std::size_t indent = line.find_first_not_of(" \n");
    if (indent == std::string_view::npos || indent > text_below) {
      out += line;
      continue;
    }
    std::size_t start = indent;
    while (line.substr(start).starts_with("- ")) start += 2;
    const std::size_t length = key_length(line.substr(start));
    const std::string_view value = trim(line.substr(start + length + (length > 0 ? 1 : 0)));
    const bool opens = value.empty() || value == "{" || value == "[";
    text_below = opens ? std::string_view::npos : length > 0 ? start : indent;
    out += line.substr(0, start);
    out += painted(line.substr(start, length), Colour::kCyan);
    out += line.substr(start + length);
  }
  return out;
}

}  // namespace coxswain::cli
