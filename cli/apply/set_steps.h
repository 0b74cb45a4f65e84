// Applies a named set one object after the other, and takes the writes back after an error (decision 0096).
#pragma once

#include "cli/apply/set_writer.h"

namespace coxswain::cli {

// Returns the exit code.
int apply_in_steps(Applier& applier, ApplyPlan& plan, const Change& change, SetWriter& writer);

}  // namespace coxswain::cli
