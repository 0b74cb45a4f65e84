// Runs code in the network namespace of a pod, and connects to its ports.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

// Runs `task` in a thread in the network namespace of `process`. kNotFound: the process is not visible.
Result<void> run_inside(pid_t process, const std::function<Result<void>()>& task);

// Connects to `port` in that namespace, even if the server listens only on loopback. The socket does not
// block. A server that accepts nothing makes this wait for seconds, unless `stop` is requested.
Result<Descriptor> connect_inside(pid_t process, std::uint16_t port, std::stop_token stop);

// Connects to a port of a pod whose processes are not visible, as in a virtual machine. It reaches only
// servers that listen on the pod's address.
Result<Descriptor> connect_from_node(const std::string& pod_ip, std::uint16_t port, std::stop_token stop);

}  // namespace coxswain::kubelet
