// Reads the body of POST /transaction/v1. Pure.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "libs/api/meta/status.h"

namespace coxswain::registry {

inline constexpr std::size_t kMostRequestsOfTransaction = 500;

struct TransactionRequest {
  std::string method, target, content_type, body;
};

api::ApiResult<std::vector<TransactionRequest>> parse_transaction(std::string_view body);

}  // namespace coxswain::registry
