// For tests: reserves a port on 127.0.0.1 for a server that the test starts later and may restart.
#pragma once

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <utility>

#include "libs/common/base/check.h"

namespace coxswain {

// Without a server, connections to the port are refused. A socket that never listens reserves the port: the
// kernel gives the port to no other socket, but a server that asks for it by number and sets SO_REUSEADDR
// gets it.
class ReservedPort {
 public:
  ReservedPort() : holder_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    const int on = 1;
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    COX_CHECK(::setsockopt(holder_, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0);
    COX_CHECK(::bind(holder_, reinterpret_cast<sockaddr*>(&address), size) == 0);
    COX_CHECK(::getsockname(holder_, reinterpret_cast<sockaddr*>(&address), &size) == 0);
    number_ = ntohs(address.sin_port);
  }
  ~ReservedPort() {
    if (holder_ >= 0) ::close(holder_);
  }
  ReservedPort(ReservedPort&& other) noexcept
      : holder_(std::exchange(other.holder_, -1)), number_(other.number_) {}
  ReservedPort& operator=(ReservedPort&& other) noexcept {
    std::swap(holder_, other.holder_);
    std::swap(number_, other.number_);
    return *this;
  }

  std::uint16_t number() const { return number_; }
  int descriptor() const { return holder_; }  // lets a test listen on the socket itself

 private:
  int holder_ = -1;
  std::uint16_t number_ = 0;
};

}  // namespace coxswain
