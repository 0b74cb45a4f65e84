// Runs code in the network namespace of a pod.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

// Runs `task` in a thread in the network namespace of `process`. kNotFound: the process is not visible.
Result<void> run_inside(pid_t process, const std::function<Result<void>()>& task);

// Connects to `port` in that namespace, even if the server listens only on loopback. The socket does not
// block.
Result<Descriptor> connect_inside(pid_t process, std::uint16_t port);

}  // namespace coxswain::kubelet
