// /statusz and /flagz: what this process is, as text for people or as an object of config.k8s.io.
#pragma once

#include "libs/registry/request/call.h"

namespace coxswain::registry {

void respond_statusz(const CallPtr& call);
void respond_flagz(const CallPtr& call);

}  // namespace coxswain::registry
