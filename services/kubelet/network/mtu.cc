#include "services/kubelet/network/mtu.h"

#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>

#include "libs/common/base/own_addresses.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

int mtu_for_pods(const std::string& node_ip) {
  const auto addresses = own_addresses();
  if (!addresses.ok()) return kEthernetMtu;
  const auto own = std::ranges::find(*addresses, node_ip, &InterfaceAddress::text);
  if (own == addresses->end()) return kEthernetMtu;
  ifreq request{};
  own->interface.copy(request.ifr_name, IFNAMSIZ - 1);
  const Descriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  return ::ioctl(socket.get(), SIOCGIFMTU, &request) == 0 ? std::min(request.ifr_mtu, kEthernetMtu)
                                                          : kEthernetMtu;
}

}  // namespace coxswain::kubelet
