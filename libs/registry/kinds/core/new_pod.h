// The part of the rules for pods (pod.cc) that the write path calls directly. Pure.
#pragma once

#include "libs/common/json/json.h"

namespace coxswain::registry {

// Sets the defaults that only a new pod gets. Strategy::prepare_create sets them too, but LimitRanges and
// webhooks must see them earlier.
void default_new_pod(json::Value& pod);

}  // namespace coxswain::registry
