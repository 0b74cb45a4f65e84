// The controller of Services with `type: LoadBalancer`. It asks the provider for their addresses, and keeps
// their finalizers, status and events.
#pragma once

#include <memory>

#include "libs/controllers/loop.h"
#include "services/cloud-controller-manager/provider.h"

namespace coxswain::cloud {

struct Context : controllers::Tools {
  Provider& provider;
};

std::unique_ptr<controllers::Loop> make_balancers(Context& context);

}  // namespace coxswain::cloud
