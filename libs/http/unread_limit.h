// Limits how much the kernel receives for a socket before the program reads it. Linux would let that buffer
// grow to megabytes, and no budget counts this memory.
#pragma once

#include <sys/socket.h>

namespace coxswain::http {

inline void limit_unread_bytes(int socket, int bytes) {
  const int half = bytes / 2;  // Linux doubles the requested size
  ::setsockopt(socket, SOL_SOCKET, SO_RCVBUF, &half, sizeof half);
}

}  // namespace coxswain::http
