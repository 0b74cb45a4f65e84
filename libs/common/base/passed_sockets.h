// Listening sockets that a process was started with, as systemd and coxswain-supervisor pass them: the
// descriptors from 3 on, LISTEN_FDS of them, when LISTEN_PID is this process. Their ports stay taken while a
// daemon restarts, and clients that come meanwhile wait.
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
  // ends; the other processes get kUnavailable.
  Result<int> take(const std::string& ip, std::uint16_t port);

 private:
  std::mutex mutex_;
  std::vector<int> left_;  // guarded by mutex_
};

// Returns "127.0.0.1:6443" or "[::1]:6443" for a listening socket, and "" for any other descriptor.
std::string listening_address(int descriptor);

}  // namespace coxswain
