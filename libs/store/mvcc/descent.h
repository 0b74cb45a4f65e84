// Checks whether a state can have come from an earlier one by further commands. A member asks this before it
// replaces its own state by a copy: the logs cannot be compared any more, and its own state may have the only
// copy of writes that the other members have forgotten. Pure.
#pragma once

#include "libs/store/mvcc/state.h"

namespace coxswain::store {

// Returns false if `later` cannot have come from `earlier`. It can return true for two states with different
// histories, when later writes have replaced every key in which they differed. Values are not compared, so a
// damaged value does not matter.
bool may_descend(const State::Snapshot& later, const State::Snapshot& earlier);

}  // namespace coxswain::store
