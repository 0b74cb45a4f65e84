// Gives up the Linux capabilities that a daemon does not need (decision 0071).
#pragma once

#include <linux/capability.h>

#include <vector>

namespace coxswain {

using Capabilities = std::vector<int>;  // such as {CAP_NET_ADMIN}

// Drops all capabilities but `needed`, CAP_DAC_OVERRIDE and CAP_DAC_READ_SEARCH, and sets no_new_privs, so
// that no program gets them back. It never adds a capability. If the kernel refuses, it logs a warning.
//
// Call it before the first thread starts: each thread has its own capabilities, and new threads inherit them.
void keep_only_capabilities(const Capabilities& needed);

// Like keep_only_capabilities(), but root also becomes a user who has no account and owns no file, and keeps
// only `needed` and CAP_WAKE_ALARM, also across restart_process() (decision 0079). If the kernel refuses the
// new user, it logs a warning and remains root.
void leave_root(const Capabilities& needed);

}  // namespace coxswain
