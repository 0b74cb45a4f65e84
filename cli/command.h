// Describes a coxctl command: its name, arguments and action. Each file in cli/commands defines one command,
// in a function named after the file: scale_command() is in scale.cc. To add a command, add a file there. The
// help, the completion script and the usage errors are generated from these descriptions.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/session.h"

namespace coxswain::cli {

// The variable that receives an argument's value. It keeps its default if the argument is not given.
using Target = std::variant<bool*, std::int64_t*, std::uint64_t*, std::string*, std::vector<std::string>*>;

// The completions that the shell offers for an argument's value.
enum class Offer : std::uint8_t {
  kNothing,  // only the values of Rules::one_of
  kFiles,
  kPods,
  kKinds,
  kObjects,  // a kind, and then the names of its objects
  kContexts,
  kClusters,  // of the kubeconfig
  kUsers,
  kPlaces,  // CONTEXT, CONTEXT/NAMESPACE or /NAMESPACE
  kCommands,
  kDaemons,
};

struct Rules {
  bool required = false;
  bool positive = false;            // a number above 0
  bool one_value = false;           // for a list: each use of the flag gives one value
  bool show_default = false;        // the help shows the default
  std::vector<std::string> one_of;  // the allowed values; if empty, any value is allowed
  std::string without_value;        // the value if the flag is given without one; empty: a value is required
  Offer offer = Offer::kNothing;
};

struct Argument {
  std::string name;  // "-l,--selector"; "target" is positional; "--wait,!--no-wait" has a negation
  Target target;
  std::string help;
  Rules rules = {};
};

struct Command {
  std::string name;
  std::string summary;
  std::string examples;  // shown below the help
  std::vector<Argument> arguments;
  // Runs the command and returns the exit code. Empty: the command only has subcommands.
  std::function<int(const GlobalOptions& global)> run;
  bool connects = true;         // uses a server, so it takes the flags of `coxctl options`
  bool all_namespaces = false;  // takes -A
  std::vector<Command> commands = {};
  // Flags that only kubectl's command of this name has: "--watch-only -R". The message about an unknown flag
  // then says to use kubectl.
  std::string_view kubectl_flags = {};
  std::string_view alias = {};  // a second name, which the help does not list: "cm" for "configmap"

  bool has_name(std::string_view word) const { return word == name || (!alias.empty() && word == alias); }
};

// All commands, in the order of their names.
std::vector<Command> all_commands();
// The commands whose names are among `words`. Describing all commands takes more than a millisecond.
std::vector<Command> commands_among(const std::vector<std::string>& words);

}  // namespace coxswain::cli
