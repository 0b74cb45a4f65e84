// A peer on a raw socket, with which tests can violate the protocol.
#pragma once

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

namespace coxswain::http::testing {

class RawPeer {
 public:
  // With `receive_buffer` > 0 the window is small, so that the server soon notices a peer that does not read.
  explicit RawPeer(std::uint16_t port, int receive_buffer = 0)
      : fd_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    if (receive_buffer > 0) setsockopt(fd_, SOL_SOCKET, SO_RCVBUF, &receive_buffer, sizeof(receive_buffer));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_port = htons(port);
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    connected_ = connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof(address)) == 0;
    set_timeout_ms(30'000);
  }
  // The server's side of a connection.
  struct Accepted {
    int fd;
  };
  explicit RawPeer(Accepted accepted) : fd_(accepted.fd), connected_(true) { set_timeout_ms(30'000); }
  ~RawPeer() { close(); }
  RawPeer(const RawPeer&) = delete;
  RawPeer& operator=(const RawPeer&) = delete;

  int fd() const { return fd_; }
  bool connected() const { return connected_; }
  void set_timeout_ms(int timeout_ms) {
    const timeval value{timeout_ms / 1000, timeout_ms % 1000 * 1000};
    setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &value, sizeof(value));
    setsockopt(fd_, SOL_SOCKET, SO_SNDTIMEO, &value, sizeof(value));
  }
  bool send(std::string_view bytes) const {
    while (!bytes.empty()) {
      const ssize_t n = ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (n <= 0) return false;
      bytes.remove_prefix(static_cast<std::size_t>(n));
    }
    return true;
  }
  // One read; "" at the end, on an error or when nothing came in time.
  std::string receive(std::size_t most = 65536) const {
    char buffer[65536];
    const ssize_t n = recv(fd_, buffer, std::min(most, sizeof(buffer)), 0);
    return n > 0 ? std::string(buffer, static_cast<std::size_t>(n)) : std::string();
  }
  std::string receive_all() const {
    std::string all;
    for (std::string part = receive(); !part.empty(); part = receive()) all += part;
    return all;
  }
  std::string receive_until(std::string_view mark) const {
    std::string all;
    while (!all.contains(mark)) {
      const std::string part = receive();
      if (part.empty()) break;
      all += part;
    }
    return all;
  }
  void half_close() const { shutdown(fd_, SHUT_WR); }
  void reset() {
    const linger now{1, 0};
    setsockopt(fd_, SOL_SOCKET, SO_LINGER, &now, sizeof(now));
    close();
  }
  void close() {
    if (fd_ >= 0) ::close(fd_);
    fd_ = -1;
  }

 private:
  int fd_;
  bool connected_ = false;
};

}  // namespace coxswain::http::testing
