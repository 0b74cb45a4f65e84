// Passes local connections on to a pod. All connections to one pod share a link. The local ports stay open
// when the pod is replaced: new connections then wait for its successor.
#pragma once

#include <vector>

#include "cli/streams/failure.h"
#include "cli/streams/port_route.h"
#include "cli/streams/sockets.h"

namespace coxswain::cli::streams {

struct ForwardedPort {
  Listening listening;
  std::size_t index = 0;  // in ForwardTarget::ports
};

// Returns only if the target is a pod that has not come back, or if no pod can be reached for a lasting
// reason.
Failure forward_ports(const Session& session, const ForwardTarget& target, PortRoute first,
                      const std::vector<ForwardedPort>& ports);

}  // namespace coxswain::cli::streams
