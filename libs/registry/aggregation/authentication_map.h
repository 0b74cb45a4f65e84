// The ConfigMap kube-system/extension-apiserver-authentication. It tells the servers of APIServices which
// certificates to trust.
#pragma once

#include <stop_token>
#include <string>

#include "libs/registry/registry.h"
#include "libs/registry/system/own_call.h"

namespace coxswain::registry {

// Creates the ConfigMap if it is missing, and restores its content. The next
// call retries anything that failed. Does nothing without `ca_pem`.
void keep_authentication_map(const std::string& ca_pem, const OwnCall& call, std::stop_token stop);

}  // namespace coxswain::registry
