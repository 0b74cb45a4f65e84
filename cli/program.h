// Turns the commands (command.h) into the command line of coxctl, for the parser and for the manual.
#pragma once

#include "cli/command.h"
#include "libs/common/flags/syntax.h"

namespace coxswain::cli {

// coxctl itself, with all commands below it.
Command whole_program();

// The result points to variables in `program` and `global`, so they must outlive it.
flags::Syntax program_syntax(const Command& program, GlobalOptions& global);

}  // namespace coxswain::cli
