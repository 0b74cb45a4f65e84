// Whether the PodDisruptionBudgets of a namespace allow that a pod is evicted. Pure.
#pragma once

#include <cstdint>

#include "libs/api/meta/status.h"
#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {

// Returns the pod's budget with one allowed disruption less, or null if no budget changes. An error says why
// the pod cannot be evicted now.
api::ApiResult<json::Value> ask_budgets(const ObjectList& budgets, const json::Value& pod,
                                        std::int64_t now_unix_ms);

}  // namespace coxswain::registry
