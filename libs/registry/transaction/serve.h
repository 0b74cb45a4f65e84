// Serves /transaction/v1, which commits several writes together (docs/transactions.md, decision 0117). Each
// write passes the whole request chain as its sender's request, but with a StagedStore in place of the store.
#pragma once

#include <string_view>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

inline constexpr std::string_view kTransactionPath = "/transaction/v1";

void handle_transaction(const CallPtr& call);

// A step of the request chain, after routing. Refuses a request of a transaction whose effects could not be
// staged.
api::ApiResult<void> check_can_be_staged(const Call& call);

}  // namespace coxswain::registry
