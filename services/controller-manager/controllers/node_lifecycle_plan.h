// Decides when a node counts as lost, which taints follow, and which pods must leave it; pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libs/controllers/pod_view.h"

namespace coxswain::controllers {

using api::core::v1::Node;
using api::core::v1::Taint;

// The last heartbeat of a node, timed by our own monotonic clock: node clocks are never trusted.
struct NodeHeartbeat {
  std::string sign;  // lease renew time and status heartbeat, as text
  std::int64_t seen_ms = 0;
};

struct NodePlan {
  std::vector<api::core::v1::NodeCondition> conditions;  // the conditions to write; empty if none changes
  std::optional<std::vector<Taint>> taints;              // the whole wanted list, when it differs
  bool mark_pods_not_ready = false;
  std::int64_t recheck_ms = 0;
};
// Also updates `heartbeat` from `sign`, the node's current lease and status timestamps.
NodePlan plan_node(const Node& node, const std::string& sign, NodeHeartbeat& heartbeat, std::int64_t grace_ms,
                   std::int64_t now_ms, std::int64_t now_unix_ms);

// Compares taints. For timeAdded, it compares only whether the field is set.
bool same_taints(const std::vector<Taint>& some, const std::vector<Taint>& others);
// Whether changing the taints from `now` to `wanted` starts the eviction of a lost node's pods.
bool wants_eviction_turn(const std::vector<Taint>& now, const std::vector<Taint>& wanted);
// Returns the wanted taints (default: `now`) without the taints that evict the pods of a lost node, or
// nullopt if the result equals `now`.
std::optional<std::vector<Taint>> without_eviction(const std::vector<Taint>& now,
                                                   const std::optional<std::vector<Taint>>& wanted);

// Returns the stored NoExecute taints that the plan keeps. They evict even if the plan cannot be written,
// because a kubelet can make each write of its Node conflict. `earlier` is the last result, which says when
// taints without timeAdded were first seen.
std::vector<Taint> taints_that_still_evict(const Node& node, const NodePlan& plan,
                                           const std::vector<Taint>& earlier, std::int64_t now_unix_ms);

// Returns when NoExecute taints evict the pod: nullopt means never, and a past time means now. A toleration's
// time starts when both the taint and the pod are on the node. `bound_unix_ms`: when the pod was bound.
std::optional<std::int64_t> eviction_unix_ms(const std::vector<Taint>& taints,
                                             const api::Tolerations& tolerations, std::int64_t bound_unix_ms,
                                             std::int64_t now_unix_ms);

}  // namespace coxswain::controllers
