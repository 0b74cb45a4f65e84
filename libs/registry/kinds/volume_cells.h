// The `kubectl get` columns that PersistentVolumes and PersistentVolumeClaims share.
#pragma once

#include <string>

#include "libs/common/json/json.h"

namespace coxswain::registry {

// "RWO,ROX"
std::string access_modes_cell(const json::Value* modes);
// "Terminating", or the phase.
std::string phase_cell(const json::Value& object);

}  // namespace coxswain::registry
