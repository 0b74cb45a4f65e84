// Runs an external program, such as iptables, for tasks that have no other interface.
#pragma once

#include <vector>

namespace coxswain {

// Waits for the program to end, and discards its output. Returns its exit code, or -1 if it could not be
// started or was killed by a signal.
int run_program(std::vector<const char*> command);

}  // namespace coxswain
