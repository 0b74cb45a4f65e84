// Whether a container is restarted after it has exited. The kubelet and the validation of its status must
// agree on this. Pure.
#pragma once

#include <string_view>

namespace coxswain::api {

// `is_listed` says whether the exit code is among the values of the rule.
constexpr bool restart_rule_matches(std::string_view rule_operator, bool is_listed) {
  return rule_operator == (is_listed ? "In" : "NotIn");
}

// The fallback for when no restart rule matches. The policy of a container overrides that of its pod.
constexpr bool policy_restarts(std::string_view policy, bool has_failed) {
  return policy != "Never" && (has_failed || policy != "OnFailure");
}

}  // namespace coxswain::api
