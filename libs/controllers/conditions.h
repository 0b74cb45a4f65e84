// Conditions in the status of an object, of any kind: {type, status, reason, message, lastTransitionTime}.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "libs/api/types/runtime.h"

namespace coxswain::controllers {

template <typename Condition>
const Condition* find_condition(const std::vector<Condition>& conditions, std::string_view type) {
  const auto it =
      std::find_if(conditions.begin(), conditions.end(), [&](const auto& c) { return c.type == type; });
  return it == conditions.end() ? nullptr : &*it;
}

template <typename Condition>
bool is_true(const std::vector<Condition>& conditions, std::string_view type) {
  const Condition* condition = find_condition(conditions, type);
  return condition != nullptr && condition->status == "True";
}

// Replaces the condition of the same type with `condition`, and sets its times. lastTransitionTime changes
// only with the status. An unchanged condition keeps its times.
template <typename Condition>
void set_condition(std::vector<Condition>& conditions, Condition condition, std::int64_t now_unix_ms) {
  condition.lastTransitionTime = api::Time{now_unix_ms};
  if constexpr (requires { condition.lastUpdateTime; }) condition.lastUpdateTime = api::Time{now_unix_ms};
  for (Condition& old : conditions) {
    if (old.type != condition.type) continue;
    if (old.status == condition.status) {
      bool same = old.reason == condition.reason && old.message == condition.message;
      if constexpr (requires { old.observedGeneration; })
        same = same && old.observedGeneration == condition.observedGeneration;
      if (same) return;
      condition.lastTransitionTime = old.lastTransitionTime;
    }
    old = std::move(condition);
    return;
  }
  conditions.push_back(std::move(condition));
}

template <typename Condition>
void remove_condition(std::vector<Condition>& conditions, std::string_view type) {
  std::erase_if(conditions, [&](const Condition& c) { return c.type == type; });
}

}  // namespace coxswain::controllers
