// Accepts the connections to the port for other members, and hands over those that have sent something.
// Until then a connection costs one descriptor, no thread and no TLS, and only for a short time. When too
// many connections are silent, in total or from one address, the oldest of them is closed. Used by one
// thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <string>

#include "libs/common/base/result.h"

namespace coxswain::store {

// Returns the listen address for a member whose peer address has the host `host`: that host, if possible. On
// many machines the host name resolves to a loopback address, which other machines cannot reach. Then the
// member listens on all addresses.
std::string own_listen_address(const std::string& host);

class Door {
 public:
  struct Limits {
    std::size_t silent = 64;             // the limit on connections that have sent nothing yet
    std::size_t silent_of_address = 16;  // the same limit per address_group()
    std::chrono::milliseconds silence{1000};
  };
  // Takes ownership of `fd`. `address` is the address_group() of the client.
  using OnSpeaker = std::function<void(int fd, const std::string& address)>;

  // kInvalidArgument, kUnavailable: it cannot listen there. The message says what to do.
  static Result<std::unique_ptr<Door>> open(const std::string& address, std::uint16_t port, Limits limits);
  Door(int listener, std::uint16_t port, Limits limits) : listener_(listener), port_(port), limits_(limits) {}
  ~Door();
  Door(const Door&) = delete;
  Door& operator=(const Door&) = delete;

  std::uint16_t port() const { return port_; }
  // Waits up to `at_most` for new connections and for bytes on silent ones, and handles them.
  void wait(std::chrono::milliseconds at_most, const OnSpeaker& on_speaker);
  // Takes a connection that was accepted from `ip`.
  void arrive(int fd, const std::string& ip);
  std::size_t silent() const { return silent_.size(); }

 private:
  struct Silent {
    int fd = -1;
    std::string address;  // the address_group() of the client
    std::chrono::steady_clock::time_point since;
  };
  void accept_waiting();
  void hand_over_speakers(const OnSpeaker& on_speaker);
  void close_overdue();
  bool close_oldest(const std::string* address);  // null: considers all addresses

  const int listener_;
  const std::uint16_t port_;
  const Limits limits_;
  std::list<Silent> silent_;  // oldest first
};

}  // namespace coxswain::store
