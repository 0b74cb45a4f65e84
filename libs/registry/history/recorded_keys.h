// Decides which changes the history records, and who pays for their space. Pure.
#pragma once

#include <string_view>

#include "libs/store/store.h"

namespace coxswain::registry {

// True for objects and their claims, except for updates that only renew a Lease or a node's heartbeat.
bool is_recorded(const store::Event& event);

// Returns the namespace of an object, or the prefix of its kind if it has none. But the daemons of nodes
// write to all namespaces, so they pay for their own changes, together.
std::string_view owner_of_change(std::string_view key, std::string_view author);

}  // namespace coxswain::registry
