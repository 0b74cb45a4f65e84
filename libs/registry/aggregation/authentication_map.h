// The ConfigMap kube-system/extension-apiserver-authentication. It tells the servers of APIServices which
// certificates to trust.
#pragma once

#include <stop_token>
#include <string>

#include "libs/registry/registry.h"
#include "libs/registry/system/own_call.h"

namespace coxswain::registry {

// Makes it and the Role for its readers if they are missing, and restores its content. What fails is done by
// the next call. Does nothing without `ca_pem`.
void keep_authentication_map(const std::string& ca_pem, const OwnCall& call, std::stop_token stop);

}  // namespace coxswain::registry
