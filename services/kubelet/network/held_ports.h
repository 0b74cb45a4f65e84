// A host port that is only a packet rule is invisible to kube-proxy and cloud-controller-manager, which would
// give it to a load balancer of any namespace. They skip ports on which a process listens. So the kubelet
// listens at each host port, if the container runtime does not. No client reaches these sockets from outside.
#pragma once

#include <map>

#include "libs/common/files/descriptor.h"
#include "services/kubelet/network/forwarding.h"

namespace coxswain::kubelet {

class HeldPorts {
 public:
  // Holds these ports, and releases all others. A port that another process has bound is tried again at the
  // next call.
  void set(const HostPorts& ports);

 private:
  std::map<HostPorts::key_type, Descriptor> sockets_;
};

}  // namespace coxswain::kubelet
