// Finds the pod behind the target of `coxctl port-forward`, and connects to it.
#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "cli/streams/failure.h"
#include "cli/streams/pod_link.h"
#include "cli/streams/pod_search.h"
#include "cli/streams/port_plan.h"

namespace coxswain::cli::streams {

struct ForwardTarget {
  NamedObject object;              // a pod, a Service or a workload
  std::vector<std::string> ports;  // as the user has written them
  std::int64_t timeout_ms = 0;     // how long a connection waits for a pod
};

struct PortRoute {
  std::string pod, uid;
  std::vector<PortPair> ports;
  std::unique_ptr<PodLink> link;  // null: the pod in use stays
};

// Reads the target and its pods again, so that the route follows their changes. kNotFound: no pod runs now.
Outcome<PortRoute> find_route(const Session& session, const ForwardTarget& target,
                              const std::string& uid_in_use, std::stop_token stop = {});
// Repeats find_route() until the timeout of the target, as long as another attempt may succeed.
Outcome<PortRoute> wait_for_route(const Session& session, const ForwardTarget& target,
                                  const std::string& uid_in_use, std::stop_token stop = {});

}  // namespace coxswain::cli::streams
