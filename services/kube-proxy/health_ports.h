// Answers at the healthCheckNodePorts, where a load balancer asks whether this node has an endpoint of a
// Service with `externalTrafficPolicy: Local`.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "libs/common/files/descriptor.h"
#include "libs/common/log/throttle.h"
#include "services/kube-proxy/plan.h"

namespace coxswain::proxy {

// One thread serves all ports. It starts when the first port is opened.
class HealthPorts {
 public:
  // Opens and closes ports. A port that another process uses is tried again by the next call. `in_place`: the
  // kernel has the rules of these plans.
  void set(const std::map<std::string, std::shared_ptr<const ServicePlan>>& plans, bool in_place);

 private:
  struct Port {
    std::shared_ptr<const Descriptor> socket;
    std::string answer;
    bool operator==(const Port&) const = default;
  };
  void serve(const std::stop_token& stop);

  std::mutex mutex_;
  std::map<std::uint16_t, Port> ports_;  // changed under mutex_
  Descriptor wake_;
  LogThrottle throttle_{60'000};
  std::jthread thread_;
};

}  // namespace coxswain::proxy
