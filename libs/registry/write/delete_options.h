// DeleteOptions: how an object is to be deleted.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// 292 years. Kubernetes accepts longer periods, too, but its clients cannot count them in nanoseconds.
inline constexpr std::int64_t kMaxGraceSeconds = INT64_MAX / 1'000'000'000;

struct DeleteOptions {
  std::optional<std::int64_t> grace_period_seconds;
  std::string propagation;  // "", Orphan, Background, Foreground
  std::string precondition_uid;
  std::string precondition_revision;
  bool dry_run = false;
  bool reports_pending = false;  // orphanDependents is false, so an object that stays is answered with 202
};

// Reads the options from the body, and takes those that the body omits from the query.
api::ApiResult<DeleteOptions> parse_delete_options(const Call& call);

// Reads and validates a DeleteOptions document. Fails with 400 or 422.
api::ApiResult<void> read_delete_options(const json::Value& body, DeleteOptions& options);

}  // namespace coxswain::registry
