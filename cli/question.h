// Asks the person at the terminal before a command does something drastic.
#pragma once

#include <unistd.h>

#include <cstdio>
#include <string>

#include "cli/session.h"
#include "libs/common/base/strings.h"

namespace coxswain::cli {

// False in a script whose input or output is redirected.
inline bool can_ask_user() {
  return ::isatty(STDIN_FILENO) == 1 && ::isatty(STDOUT_FILENO) == 1 && ::isatty(STDERR_FILENO) == 1;
}

inline bool user_says_yes(const std::string& question) {
  std::fflush(stdout);
  complain(question + " (y/N): ");
  char answer[64] = "";
  return std::fgets(answer, sizeof answer, stdin) != nullptr &&
         (iequals(trim(answer), "y") || iequals(trim(answer), "yes"));
}

}  // namespace coxswain::cli
