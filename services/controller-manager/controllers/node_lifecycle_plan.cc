#include "services/controller-manager/controllers/node_lifecycle_plan.h"

#include <algorithm>

#include "libs/api/rules/taints.h"
#include "libs/controllers/conditions.h"

namespace coxswain::controllers {
namespace {

constexpr const char* kNotReady = "node.kubernetes.io/not-ready";
constexpr const char* kUnreachable = "node.kubernetes.io/unreachable";
constexpr const char* kUnschedulable = "node.kubernetes.io/unschedulable";

struct ConditionTaint {
  const char* condition;
  const char* taint;
};
constexpr ConditionTaint kPressure[] = {{"MemoryPressure", "node.kubernetes.io/memory-pressure"},
                                        {"DiskPressure", "node.kubernetes.io/disk-pressure"},
                                        {"PIDPressure", "node.kubernetes.io/pid-pressure"},
                                        {"NetworkUnavailable", "node.kubernetes.io/network-unavailable"}};

bool managed(const std::string& key) {
  if (key == kNotReady || key == kUnreachable || key == kUnschedulable) return true;
  return std::any_of(std::begin(kPressure), std::end(kPressure),
                     [&](const auto& p) { return key == p.taint; });
}

std::vector<Taint> wanted_taints(const Node& node,
                                 const std::vector<api::core::v1::NodeCondition>& conditions) {
  std::vector<Taint> wanted;
  const auto add = [&](const char* key, const char* effect) {
    Taint taint;
    taint.key = key;
    taint.effect = effect;
    wanted.push_back(std::move(taint));
  };
  const auto* ready = find_condition(conditions, "Ready");
  if (ready != nullptr && ready->status != "True") {
    const char* key = ready->status == "False" ? kNotReady : kUnreachable;
    add(key, "NoSchedule");
    add(key, "NoExecute");
  }
  for (const auto& pressure : kPressure) {
    if (is_true(conditions, pressure.condition)) add(pressure.taint, "NoSchedule");
  }
  if (node.spec.unschedulable) add(kUnschedulable, "NoSchedule");
  return wanted;
}

bool evicts(const Taint& taint) {
  return taint.effect == "NoExecute" && (taint.key == kNotReady || taint.key == kUnreachable);
}

std::optional<std::vector<Taint>> plan_taints(const Node& node,
                                              const std::vector<api::core::v1::NodeCondition>& conditions,
                                              std::int64_t now_unix_ms) {
  std::vector<Taint> wanted = wanted_taints(node, conditions);
  std::vector<Taint> out;
  bool changed = false;
  for (const auto& taint : node.spec.taints) {
    // The NoSchedule taint that a node gets at registration is removed as soon as the node is ready.
    const auto it = std::find_if(wanted.begin(), wanted.end(), [&](const Taint& w) {
      return w.key == taint.key && w.effect == taint.effect;
    });
    if (it != wanted.end()) {
      wanted.erase(it);
    } else if ((managed(taint.key) && taint.effect == "NoSchedule") || evicts(taint)) {
      changed = true;
      continue;
    }
    out.push_back(taint);
    // `kubectl taint` does not set timeAdded, but tolerationSeconds count from that time.
    if (taint.effect == "NoExecute" && !taint.timeAdded) {
      out.back().timeAdded = api::Time{now_unix_ms};
      changed = true;
    }
  }
  for (auto& taint : wanted) {
    taint.timeAdded = api::Time{now_unix_ms};
    // A node that alternates between not ready and unreachable must not postpone its evictions.
    for (const auto& old : node.spec.taints)
      if (evicts(taint) && evicts(old) && old.timeAdded) taint.timeAdded = old.timeAdded;
    out.push_back(std::move(taint));
    changed = true;
  }
  if (!changed) return std::nullopt;
  return out;
}

// Returns the conditions that become Unknown when the kubelet stops reporting.
std::vector<api::core::v1::NodeCondition> unknown_conditions(const Node& node, std::int64_t now_unix_ms) {
  std::vector<api::core::v1::NodeCondition> out;
  for (const char* type : {"Ready", "MemoryPressure", "DiskPressure", "PIDPressure"}) {
    const auto* current = find_condition(node.status.conditions, type);
    if (current != nullptr && current->status == "Unknown") continue;
    api::core::v1::NodeCondition condition;
    if (current != nullptr) condition = *current;
    condition.type = type;
    condition.status = "Unknown";
    condition.reason = current != nullptr ? "NodeStatusUnknown" : "NodeStatusNeverUpdated";
    condition.message =
        current != nullptr ? "Kubelet stopped posting node status." : "Kubelet never posted node status.";
    condition.lastTransitionTime = {now_unix_ms};
    if (current == nullptr) condition.lastHeartbeatTime = node.metadata.creationTimestamp;
    out.push_back(std::move(condition));
  }
  return out;
}

}  // namespace

NodePlan plan_node(const Node& node, const std::string& sign, NodeHeartbeat& heartbeat, std::int64_t grace_ms,
                   std::int64_t now_ms, std::int64_t now_unix_ms) {
  NodePlan plan;
  if (heartbeat.seen_ms == 0 || heartbeat.sign != sign) heartbeat = {sign, std::max<std::int64_t>(now_ms, 1)};
  auto conditions = node.status.conditions;
  const std::int64_t silent_ms = now_ms - heartbeat.seen_ms;
  if (silent_ms >= grace_ms) {
    plan.conditions = unknown_conditions(node, now_unix_ms);
    for (const auto& changed : plan.conditions) {
      std::erase_if(conditions, [&](const auto& c) { return c.type == changed.type; });
      conditions.push_back(changed);
    }
    plan.recheck_ms = grace_ms;
  } else {
    plan.recheck_ms = grace_ms - silent_ms;
  }
  const auto* ready = find_condition(conditions, "Ready");
  plan.mark_pods_not_ready = ready != nullptr && ready->status != "True";
  plan.taints = plan_taints(node, conditions, now_unix_ms);
  return plan;
}

std::vector<Taint> taints_that_still_evict(const Node& node, const NodePlan& plan,
                                           const std::vector<Taint>& earlier, std::int64_t now_unix_ms) {
  const bool is_lost = !plan.taints || std::ranges::any_of(*plan.taints, evicts);
  std::vector<Taint> out;
  for (Taint taint : node.spec.taints) {
    if (taint.effect != "NoExecute" || (evicts(taint) && !is_lost)) continue;
    const auto seen = std::ranges::find(earlier, taint.key, &Taint::key);
    if (!taint.timeAdded) taint.timeAdded = seen == earlier.end() ? api::Time{now_unix_ms} : seen->timeAdded;
    out.push_back(std::move(taint));
  }
  return out;
}

bool same_taints(const std::vector<Taint>& some, const std::vector<Taint>& others) {
  return std::ranges::equal(some, others, [](const Taint& a, const Taint& b) {
    return a.key == b.key && a.value == b.value && a.effect == b.effect &&
           a.timeAdded.has_value() == b.timeAdded.has_value();
  });
}

bool wants_eviction_turn(const std::vector<Taint>& now, const std::vector<Taint>& wanted) {
  return std::any_of(wanted.begin(), wanted.end(), evicts) && std::none_of(now.begin(), now.end(), evicts);
}

std::optional<std::vector<Taint>> without_eviction(const std::vector<Taint>& now,
                                                   const std::optional<std::vector<Taint>>& wanted) {
  std::vector<Taint> out = wanted.value_or(now);
  std::erase_if(out, evicts);
  if (same_taints(out, now)) return std::nullopt;
  return out;
}

std::optional<std::int64_t> eviction_unix_ms(const std::vector<Taint>& taints,
                                             const api::Tolerations& tolerations, std::int64_t bound_unix_ms,
                                             std::int64_t now_unix_ms) {
  constexpr std::int64_t kMostSeconds = INT32_MAX;  // 68 years; the milliseconds must not overflow
  std::optional<std::int64_t> when;
  for (const auto& taint : taints) {
    if (taint.effect != "NoExecute") continue;
    const api::core::v1::Toleration* first = tolerations.first_for(taint);
    if (first == nullptr) return now_unix_ms;
    if (!first->tolerationSeconds) continue;
    const std::int64_t seconds = std::clamp<std::int64_t>(*first->tolerationSeconds, 0, kMostSeconds);
    const std::int64_t added = taint.timeAdded ? taint.timeAdded->unix_ms : now_unix_ms;
    // The bind time may come from a kubelet whose clock is ahead.
    const std::int64_t since = std::max(added, std::min(bound_unix_ms, now_unix_ms));
    const std::int64_t due = since + seconds * 1000;
    when = when ? std::min(*when, due) : due;
  }
  return when;
}

}  // namespace coxswain::controllers
