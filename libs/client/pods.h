// Evicts pods. Every component that removes a pod from its node without its owner's request uses this.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "libs/api/meta/status.h"
#include "libs/client/event_recorder.h"

namespace coxswain::client {

ObjectRef ref_to_pod(std::string ns, std::string name, std::string uid);

struct Eviction {
  std::string_view reason = {};  // CamelCase, for machines; empty: no condition
  std::string_view message = {};
  std::string_view phase = {};  // the phase to set, for a pod whose termination will never be reported
  std::optional<std::int64_t> grace_period_seconds = std::nullopt;
  // True: if the pod's status cannot be written, the pod stays and the error is returned, unless the object
  // is too large. False: the pod is then deleted without the condition.
  bool needs_condition = false;
};

// Sets the condition DisruptionTarget, which tells Jobs and people that the pod did not fail by itself, and
// deletes the pod. A pod with another uid is not changed.
api::ApiResult<void> evict(ApiClient& client, const ObjectRef& pod, const Eviction& eviction,
                           std::int64_t now_unix_ms);

}  // namespace coxswain::client
