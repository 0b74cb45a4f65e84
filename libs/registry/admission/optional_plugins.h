// The plugins that run only if --enable-admission-plugins names them.
#pragma once

#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {

AdmissionPlugin deny_service_external_ips();  // in external_ips.cc

}  // namespace coxswain::registry
