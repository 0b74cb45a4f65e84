// Passes the streams of a process between a Docker Engine and a client of the API.
#pragma once

#include <functional>
#include <string>

#include "libs/common/base/result.h"
#include "libs/http/tunnel.h"
#include "services/kubelet/runtime/docker/docker_client.h"
#include "services/kubelet/runtime/process_streams.h"

namespace coxswain::kubelet {

// Relays the streams until the process exits. kCancelled: the client is gone. `has_terminal`: the process has
// a terminal. `resize` returns false when the Engine cannot resize it yet, because the process has not begun.
// `has_ended`: the process is known to have ended. If the Engine then sends nothing, the result is
// container_has_ended().
Result<void> pass_streams(http::Tunnel& engine, ProcessStreams& client, bool has_terminal,
                          const std::function<bool(TerminalSize)>& resize, bool has_ended = false);

// The error of an attach session that comes too late. kubectl then prints the log.
Error container_has_ended();

// Returns a `resize` for pass_streams(). `path` is the API path of a container or of an exec instance.
std::function<bool(TerminalSize)> resizer(const DockerClient& client, std::string path);

}  // namespace coxswain::kubelet
