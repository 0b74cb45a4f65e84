// The Service that `coxctl expose` and `coxctl run --expose` make for an object. Pure.
#pragma once

#include "cli/generate/parts.h"

namespace coxswain::cli::generate {

// What is empty here is taken from the exposed object.
struct Exposure {
  std::string name, labels, selector, port, target_port, protocol;
  std::string type, cluster_ip, external_ip, balancer_ip, affinity;
};

Result<Value> service_for(Value object, const Exposure& exposure);

}  // namespace coxswain::cli::generate
