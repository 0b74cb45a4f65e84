// The MTU of pods. Packets that exceed the MTU of the node's network, as in a VPN, get lost if a firewall
// drops the ICMP errors about them.
#pragma once

#include <string>

namespace coxswain::kubelet {

inline constexpr int kEthernetMtu = 1500;

// Returns the MTU of the interface that has this address, but at most kEthernetMtu.
int mtu_for_pods(const std::string& node_ip);

}  // namespace coxswain::kubelet
