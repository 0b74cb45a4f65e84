// Writes and prunes a named set in one transaction of a Coxswain cluster (docs/transactions.md).
#pragma once

#include "cli/apply/set_writer.h"

namespace coxswain::cli {

// Returns why the server cannot commit the plan in one transaction, or "" if it probably can.
api::ApiResult<std::string> find_obstacle_to_transaction(Applier& applier, const ApplyPlan& plan);

struct TransactionOutcome {
  int code = 0;  // the exit code
  // Set if the server has refused the transaction only because of its limits. No error was printed then, and
  // `writer` may have written definitions.
  std::string obstacle = {};
};

// Tries again if other clients have changed a member since it was read.
TransactionOutcome apply_in_transaction(Applier& applier, ApplyPlan& plan, const Change& change,
                                        SetWriter& writer);

}  // namespace coxswain::cli
