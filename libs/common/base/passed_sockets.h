// Listening sockets inherited from systemd or coxswain-supervisor (socket activation). If LISTEN_PID is this
// process, they are the LISTEN_FDS descriptors starting at 3. Their ports stay bound while a daemon restarts,
// and new clients wait in the listen backlog.
#pragma once

#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain {

class PassedSockets {
 public:
  // The sockets that were passed to this process.
  static PassedSockets& of_process();
  explicit PassedSockets(std::vector<int> descriptors) : left_(std::move(descriptors)) {}

  // Returns the socket that listens at this address and port, or -1 if there is none. The caller then owns
  // it. If several processes were given the same socket, only one can use it until it closes the socket or
  // exits; the other processes get kUnavailable.
  Result<int> take(const std::string& ip, std::uint16_t port);

 private:
  std::mutex mutex_;
  std::vector<int> left_;  // guarded by mutex_
};

// Returns "127.0.0.1:6443" or "[::1]:6443" for a listening socket, and "" for any other descriptor.
std::string listening_address(int descriptor);

}  // namespace coxswain
