// Writes and prunes a named set in one transaction of a Coxswain cluster (docs/transactions.md).
#pragma once

#include "cli/apply/plan.h"

namespace coxswain::cli {

struct CommittedSet {
  std::vector<Applied> steps;  // one for each step of the plan
  std::vector<Item> pruned;
  json::Value parent;  // it lists new members by their names, because their uids were not known
};

// Returns why the server cannot commit the plan in one transaction, or "" if it probably can.
api::ApiResult<std::string> find_obstacle_to_transaction(client::ApiClient& api, const ApplyPlan& plan);

// Tries again if other clients have changed a member since it was read. After an error, nothing was written,
// unless is_outcome_unknown() holds.
api::ApiResult<CommittedSet> commit_set(Applier& applier, const ApplyPlan& plan, const Change& change);

// Whether the error of commit_set() only means that the set does not fit into a transaction.
bool is_limit_of_transactions(const api::Status& error);

// After such an error, a write may have been done.
bool is_outcome_unknown(const api::Status& error);

}  // namespace coxswain::cli
