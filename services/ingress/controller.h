// The Ingress controller on one node. It gives the proxy its routing table and listening ports. It also
// maintains the IngressClass, the record of which namespace owns each host, and this node's address in the
// status of each Ingress.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <string>

#include "libs/controllers/loop.h"
#include "services/ingress/plan.h"
#include "services/ingress/server.h"

namespace coxswain::ingress {

struct Settings {
  std::string node_name;
  std::array<std::uint16_t, 2> ports{80, 443};  // kHttp, kHttps
  Guard guard;
};

struct Context : controllers::Tools {
  const Settings& settings;
  Server& server;
};

std::unique_ptr<controllers::Loop> make_controller(Context& context);

}  // namespace coxswain::ingress
