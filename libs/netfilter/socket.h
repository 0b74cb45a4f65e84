// A netlink socket, usually of the netfilter subsystem. Requests are handled by the kernel while they are
// sent, so nothing here waits for another process.
#pragma once

#include <linux/netlink.h>

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"

namespace coxswain::netfilter {

// The kernel's error for one message of a request.
struct KernelError {
  std::uint32_t sequence = 0;
  int error = 0;        // an errno
  std::string message;  // the kernel's error text, often empty
};

class Socket {
 public:
  static Result<Socket> open(int protocol = NETLINK_NETFILTER);
  ~Socket();
  Socket(Socket&& other) noexcept : descriptor_(std::exchange(other.descriptor_, -1)) {}
  Socket& operator=(Socket&&) = delete;

  // Sends messages and returns all refusals, in order. An empty list means success. The last message must ask
  // for an acknowledgement (NLM_F_ACK), so that silence is not taken for success.
  Result<std::vector<KernelError>> send(std::string_view messages);
  // Sends one dump request and gives the body (after the first 4 bytes: the nfgenmsg) of every answer to
  // `visit`. kUnavailable: the kernel's table changed meanwhile, or the answer did not fit; try again.
  Result<void> dump(std::string_view request, const std::function<void(std::string_view)>& visit);
  // Returns the first body of a netfilter dump. It uses a new socket, because only closing the socket aborts
  // a dump.
  static Result<std::string> first_answer(std::string_view request);

 private:
  Result<void> dump_while(std::string_view request, const std::function<bool(std::string_view)>& more);
  explicit Socket(int descriptor) : descriptor_(descriptor) {}
  Result<void> write(std::string_view messages);
  void drain();  // discards leftover replies to an earlier request

  int descriptor_;
};

}  // namespace coxswain::netfilter
