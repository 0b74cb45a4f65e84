// Runs an external program, such as iptables, for tasks that have no other interface.
#pragma once

#include <vector>

namespace coxswain {

// Waits for its end, and throws its output away. Returns its exit code; -1 when it could not be started, or a
// signal has ended it.
int run_program(std::vector<const char*> command);

}  // namespace coxswain
