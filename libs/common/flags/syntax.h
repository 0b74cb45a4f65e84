// The flags, arguments and subcommands of a program as a value, with its parser and its help (decision 0047).
// Pure. Daemons build this value with command_line.h.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace coxswain::flags {

// The variable that gets the value of a flag. It keeps its default when the flag is not given.
using Target = std::variant<bool*, int*, double*, std::int64_t*, std::uint16_t*, std::uint64_t*, std::string*,
                            std::vector<std::string>*, std::vector<std::uint16_t>*>;

struct Flag {
  // "-l,--selector" is a flag with two names, and "--wait,!--no-wait" one with an opposite. A name without a
  // dash makes a positional argument.
  std::string name;
  Target target;
  std::string help;
  bool required = false;
  bool positive = false;
  bool one_value = false;     // a list takes one word after the flag, instead of all up to the next flag
  char delimiter = '\0';      // separates several values of a list in one word
  std::string shown_default;  // the default that the help shows
  std::string without_value;  // if set, the value of the bare flag; other values need --flag=VALUE
  std::vector<std::string> one_of;                             // if set, only these values are allowed
  std::optional<std::pair<std::int64_t, std::int64_t>> range;  // the lowest and the highest allowed number

  bool is_positional() const { return !name.starts_with('-'); }
  bool is_list() const;
  bool is_switch() const { return std::holds_alternative<bool*>(target); }
  std::vector<std::string> spellings() const;  // all names of the flag, without any "!" prefix
};

// The members are lists, so that references to flags and subcommands stay valid while more are added.
struct Syntax {
  std::string name;
  std::string summary;
  std::string footer;   // shown below the help
  std::string version;  // if set, there is a flag --version
  std::list<Flag> flags;
  std::list<Syntax> commands;
  bool needs_command = false;
  bool inherits_flags = true;  // the flags of its parent may also follow the name of this subcommand
};

struct Parsed {
  enum class Outcome { kRun, kHelp, kVersion, kUnknownWord, kInvalid };
  Outcome outcome = Outcome::kRun;
  std::string problem;              // the unknown word, or the error message
  std::vector<const Syntax*> path;  // the program, and then the subcommands that were named

  std::string command(std::size_t from = 0) const;  // the names in `path`: "coxctl store status"
};

// A value that a file of the user gives to a flag, unless the command line does.
struct Preset {
  std::string name;  // the long name of the flag, without its dashes
  std::string value;
  std::string source;  // the file, for error messages

  bool operator==(const Preset&) const = default;
};
using PresetsOf = std::function<std::vector<Preset>(const Parsed& command)>;

// Writes the values in `words`, which do not include the name of the program, to their targets. It reports
// the first mistake, unless --help is given, too.
Parsed parse(const Syntax& program, const std::vector<std::string>& words, const PresetsOf& presets = {});

// The help of the last command in `parsed.path`.
std::string help_text(const Parsed& parsed);
// Parts of the help: "-o, --output TEXT (required)", and "[FLAGS] file", which follows the command's name.
std::string label_of(const Flag& flag);
std::string usage_of(const Syntax& syntax);

// The present value of a target, as a user would write it.
std::string value_text(const Target& target);

}  // namespace coxswain::flags
