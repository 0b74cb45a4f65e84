// Shell completion. Commands and flags are listed in the script; kinds and names of objects come from the
// server.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/command.h"

namespace coxswain::cli {

// `shell` is bash, zsh or fish.
std::string completion_script(std::string_view shell, const std::vector<Command>& commands);

}  // namespace coxswain::cli
