// Turns the commands (command.h) into the command line of coxctl, for the parser and for the manual.
#pragma once

#include "cli/command.h"
#include "libs/common/flags/syntax.h"

namespace coxswain::cli {

// coxctl itself, with all commands below it.
Command whole_program();
// coxctl itself, with only these commands below it.
Command program_with(std::vector<Command> commands);

// The result points to variables in `program` and `global`, so they must outlive it. Only coxctl itself and
// the commands that `words` name get all global flags; a command's own flag hides one of the same name.
flags::Syntax program_syntax(const Command& program, GlobalOptions& global,
                             const std::vector<std::string>& words = {});

// Prints the help of a command, such as {"store", "status"}, and returns the exit code.
int print_help(const std::vector<std::string>& names);
std::string global_flags_help();

}  // namespace coxswain::cli
