// Checks whether a state can have come from an earlier one by further commands. A member asks this before it
// replaces its own state by a copy: the logs cannot be compared any more, and its own state may have the only
// copy of writes that the other members have forgotten. Pure.
#pragma once

#include "libs/store/mvcc/state.h"

namespace coxswain::store {

// False proves that the two have different histories. True is no proof of the opposite: later writes may have
// replaced everything in which they differed. Values are not compared, so a damaged value does not matter.
bool may_descend(const State::Snapshot& later, const State::Snapshot& earlier);

}  // namespace coxswain::store
