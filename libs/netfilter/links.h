// Network interfaces and neighbours of this machine, over netlink: which port of a bridge connects to which
// network namespace, and which hardware address an IPv4 address has.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/netfilter/address.h"
#include "libs/netfilter/socket.h"

namespace coxswain::netfilter {

struct BridgePort {
  std::uint32_t interface = 0;
  int name_space = -1;  // the local id of the peer's network namespace; -1: this namespace
};

struct Neighbour {
  Address address = 0;
  std::string hardware_address;  // 6 bytes
  bool operator==(const Neighbour&) const = default;
};

// Not thread-safe.
class Links {
 public:
  static Result<Links> open();

  Result<std::vector<BridgePort>> ports(std::uint32_t bridge);
  // Returns the id of a process's network namespace, as in BridgePort. The id is -1 until ports() has seen a
  // port that connects to that namespace.
  Result<int> name_space(pid_t process);
  // Adds a static FDB entry: the bridge sends frames for this address to that port, even if the address has
  // long been silent. Without the entry, they would be flooded to all ports.
  Result<void> pin_to_port(std::uint32_t port, const std::string& hardware_address);
  // Adds a permanent neighbour entry: the kernel stops resolving this address, and ignores other replies for
  // it.
  Result<void> pin(std::uint32_t bridge, const Neighbour& neighbour);
  Result<void> unpin(std::uint32_t bridge, Address address);

 private:
  explicit Links(Socket socket) : socket_(std::move(socket)) {}
  Result<void> change(const std::string& message);

  Socket socket_;
};

}  // namespace coxswain::netfilter
