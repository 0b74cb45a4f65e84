// Runs code in the network namespace of a pod.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

// Runs `task` in a thread that sees the network of `process`. kNotFound: the process is not here.
Result<void> run_inside(pid_t process, const std::function<Result<void>()>& task);

// Connects to a program that listens at this port, also if it does so on loopback only. The socket does not
// block.
Result<Descriptor> connect_inside(pid_t process, std::uint16_t port);

}  // namespace coxswain::kubelet
