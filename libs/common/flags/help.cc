#include <charconv>

#include "libs/common/base/strings.h"
#include "libs/common/flags/syntax.h"

namespace coxswain::flags {
namespace {

constexpr std::size_t kNameColumns = 30, kTextColumns = 70;

std::string text_of(bool value) { return value ? "true" : "false"; }
std::string text_of(const std::string& value) { return value; }

template <typename Number>
std::string text_of(Number value) {
  char text[32];
  return {text, std::to_chars(text, text + sizeof text, value).ptr};
}

template <typename T>
std::string text_of(const std::vector<T>& values) {
  std::string out;
  for (const T& value : values) out += (out.empty() ? "" : ",") + text_of(value);
  return out;
}

// Two columns. The text begins on the next line if the name is too long.
std::string row(const std::string& name, const std::string& text) {
  const std::string next_line = "\n" + std::string(kNameColumns, ' ');
  std::string out = "  " + name;
  out += out.size() + 2 > kNameColumns ? next_line : std::string(kNameColumns - out.size(), ' ');
  std::size_t used = 0;
  for (const std::string& word : split(text, ' ')) {
    const bool wraps = used + word.size() > kTextColumns;
    if (used > 0) out += wraps ? next_line : " ";
    out += word;
    used = (wraps ? 0 : used) + word.size() + 1;
  }
  return out + "\n";
}

std::string placeholder(const Flag& flag) {
  if (!flag.one_of.empty()) return join(flag.one_of, "|");
  if (flag.range) return text_of(flag.range->first) + ".." + text_of(flag.range->second);
  const bool is_text = std::holds_alternative<std::string*>(flag.target) ||
                       std::holds_alternative<std::vector<std::string>*>(flag.target);
  return is_text ? "TEXT" : "NUMBER";
}

}  // namespace

std::string label_of(const Flag& flag) {
  std::string name = join(flag.spellings(), ", ");
  if (!flag.without_value.empty())
    name += "[=" + placeholder(flag) + "]";
  else if (!flag.is_switch() && (!flag.is_positional() || !flag.one_of.empty()))
    name += " " + placeholder(flag);
  if (flag.delimiter != '\0') name += flag.delimiter;
  if (flag.is_list() && !flag.one_value) name += "...";
  if (flag.required) name += " (required)";
  if (!flag.shown_default.empty()) name += " (default: " + flag.shown_default + ")";
  return name;
}

std::string usage_of(const Syntax& syntax) {
  std::string usage = "[FLAGS]";
  for (const Flag& flag : syntax.flags) {
    const std::string name = flag.name + (flag.is_list() ? "..." : "");
    if (flag.is_positional()) usage += flag.required ? " " + name : " [" + name + "]";
  }
  if (!syntax.commands.empty()) usage += syntax.needs_command ? " COMMAND" : " [COMMAND]";
  return usage;
}

std::string value_text(const Target& target) {
  return std::visit([](const auto* value) { return text_of(*value); }, target);
}

std::string help_text(const Parsed& parsed) {
  const Syntax& syntax = *parsed.path.back();
  std::string arguments, flags, commands;
  for (const Flag& flag : syntax.flags)
    (flag.is_positional() ? arguments : flags) += row(label_of(flag), flag.help);
  if (!syntax.version.empty()) flags += row("--version", "Print the version");
  flags += row("-h, --help", "Print this help");
  for (const Syntax& below : syntax.commands) commands += row(below.name, below.summary);
  std::string out = syntax.summary + "\n\nUsage: " + parsed.command() + " " + usage_of(syntax) + "\n";
  if (!commands.empty()) out += "\nCommands:\n" + commands;
  if (!arguments.empty()) out += "\nArguments:\n" + arguments;
  out += "\nFlags:\n" + flags;
  return syntax.footer.empty() ? out : out + "\n" + syntax.footer + "\n";
}

}  // namespace coxswain::flags
