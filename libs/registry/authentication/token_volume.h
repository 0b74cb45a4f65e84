// The volume through which nearly every pod gets the token of its ServiceAccount.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::registry {

// The member `projected` of that volume. It is the same for all pods.
const json::Value& token_volume_source();

}  // namespace coxswain::registry
