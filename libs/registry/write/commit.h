// The last step of the write path (path.h): one transaction of the store.
#pragma once

#include <optional>

#include "libs/registry/write/path.h"

namespace coxswain::registry {

// Completes `attempt.txn`. If nothing has to be committed, because it is a dry run or nothing changes,
// returns the outcome of the write.
api::ApiResult<std::optional<Written>> plan_commit(Attempt& attempt);

// The outcome of a write whose transaction is done.
Written committed(Attempt& attempt, const store::TxnResult& result);

}  // namespace coxswain::registry
