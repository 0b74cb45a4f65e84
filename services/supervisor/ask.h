// The health check of a daemon: `coxswain-supervisor ask SOCKET`. It runs in a process of its own (decision
// 0015), which is far cheaper to start than a program with a whole HTTP client.
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain::supervisor {

// Asks for /healthz at this Unix socket, and returns the HTTP status. Each step waits 5 s at most.
Result<int> ask_health(const std::string& socket_path);

}  // namespace coxswain::supervisor
