// Turns pipelined transactions (libs/store/pipeline.h) into ordinary ones before they are logged.
#pragma once

#include <vector>

#include "libs/store/member/proposals.h"
#include "libs/store/mvcc/state.h"

namespace coxswain::store {

// Moves the pipelined proposals to the front of `batch`, and computes the revision that each one will get.
// That revision goes into its receipt, and into the compares of the proposals that depend on it.
// The batch must be applied directly to `state`, or not at all. Otherwise, another writer could get one of
// these revisions, and a compare would hold by mistake.
void resolve_dependencies(const State& state, std::vector<Proposal>* batch);

}  // namespace coxswain::store
