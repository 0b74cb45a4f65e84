// The default policy leaves out routine writes: statuses, Leases, Events and reviews. Such a write is
// notable, and is recorded after all, if it is refused, deletes something, changes metadata, gives a Lease
// another holder, or changes the addresses of a Node. Pure.
#pragma once

#include <string>

#include "libs/registry/write/operation.h"

namespace coxswain::registry {

// Returns what makes this write notable, such as "labels,finalizers" or "created". Returns "" if nothing
// does.
std::string notable_changes(const Operation& operation);

}  // namespace coxswain::registry
