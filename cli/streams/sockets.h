// Local sockets and descriptors of the streaming commands.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::cli::streams {

struct Listening {
  Descriptor socket;       // does not block
  std::string address;     // "127.0.0.1:8001", "[::1]:8001" or a path
  std::uint16_t port = 0;  // 0 for a Unix socket
};

// kInvalidArgument: `ip` is no IP address. The port 0 chooses a free one.
Result<Listening> listen_on_port(const std::string& ip, std::uint16_t port);
// Only the owner may connect. A socket that an earlier process has left at `path` is replaced.
Result<Listening> listen_on_path(const std::string& path);
// The connection does not block. It converts to false if no client waits.
Descriptor accept_client(const Listening& listening);

// Waits until all bytes are written, also if the descriptor does not block.
Result<void> write_all(int descriptor, std::string_view bytes);

}  // namespace coxswain::cli::streams
