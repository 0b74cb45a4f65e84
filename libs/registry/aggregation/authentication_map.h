// The ConfigMap kube-system/extension-apiserver-authentication. It tells the servers of APIServices which
// certificates to trust.
#pragma once

#include <stop_token>

#include "libs/registry/registry.h"
#include "libs/registry/system/own_call.h"

namespace coxswain::registry {

// Creates the ConfigMap if it is missing, and restores its content. The next
// call retries anything that failed. Does nothing if `proxy` has no CA.
void keep_authentication_map(const FrontProxy& proxy, const OwnCall& call, std::stop_token stop);

}  // namespace coxswain::registry
