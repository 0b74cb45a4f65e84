// Decides which changes the history records, and who pays for their space. Pure.
#pragma once

#include <string_view>

#include "libs/store/store.h"

namespace coxswain::registry {

// True for objects and their claims, except for updates that only renew a Lease or a node's heartbeat.
bool is_recorded(const store::Event& event);

// Returns the namespace of an object, or the prefix of its kind if it has none.
std::string_view owner_of_key(std::string_view key);

}  // namespace coxswain::registry
