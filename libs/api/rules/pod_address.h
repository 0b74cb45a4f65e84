// For NetworkPolicies, a node must know the labels and the named ports of all pods, but it may not read the
// pods of other nodes. So the controller-manager publishes an IPAddress for each pod: its `parentRef` names
// the pod, and its labels are those of the pod (decision 0033).
#pragma once

#include <string>
#include <string_view>

namespace coxswain::api {

// The annotation that marks such an IPAddress. Its value is like "http/TCP=8080,dns/UDP=53", or empty.
inline constexpr const char* kNamedPortsAnnotation = "coxswain.io/named-ports";

inline std::string named_port_key(std::string_view name, std::string_view protocol) {
  return std::string(name) + "/" + std::string(protocol.empty() ? "TCP" : protocol);
}

}  // namespace coxswain::api
