// Watches the nodes' heartbeats, taints those that are lost or under pressure, and evicts pods that do not
// tolerate these taints.
#include <algorithm>
#include <map>

#include "api/types/coordination_v1.h"
#include "libs/client/core_kinds.h"
#include "libs/client/pods.h"
#include "libs/common/log/log.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/conditions.h"
#include "libs/controllers/pod_view.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/node_lifecycle_plan.h"
#include "services/controller-manager/controllers/node_lifecycle_zones.h"

namespace coxswain::controllers {
namespace {

using api::coordination::v1::Lease;
using client::PatchType;

constexpr const char* kLeaseNamespace = "kube-node-lease";
const client::ReflectorOptions kNodeLeases{.ns = kLeaseNamespace};
constexpr std::int64_t kZonesPeriodMs = 500;

client::ObjectRef ref_to(const PodView& pod) {
  return client::ref_to_pod(pod.metadata.namespace_, pod.metadata.name, pod.metadata.uid);
}

class NodeLifecycle {
 public:
  explicit NodeLifecycle(Context& context)
      : context_(context),
        nodes_(context.informers.get<Node>().lister()),
        leases_(context.informers.get<Lease>(kNodeLeases).lister()),
        pods_(context.informers.get<PodView>().lister()) {}

  ReconcileResult reconcile(const std::string& name);
  std::vector<std::string> tainted_node_of(const PodView& pod) const;

 private:
  std::string sign_of_life(const Node& node) const;
  void limit_eviction(const Node& node, NodePlan& plan);
  void refresh_zones(std::int64_t now_ms);
  ReconcileResult write(const Node& node, const NodePlan& plan);
  ReconcileResult mark_not_ready(std::vector<PodPointer> pods);
  ReconcileResult evict(const std::vector<Taint>& taints, std::vector<PodPointer> pods,
                        std::int64_t* next_ms);

  Context& context_;
  const client::Lister<Node>& nodes_;
  const client::Lister<Lease>& leases_;
  const client::Lister<PodView>& pods_;
  // Used only by the single worker:
  std::map<std::string, NodeHeartbeat> heartbeats_;
  std::map<std::string, std::vector<Taint>> unwritten_;  // for the nodes whose last write has failed
  NodeZones zones_;
  std::int64_t zones_read_ms_ = 0;
  bool all_disrupted_ = false;
  bool was_ready_ = false;  // some node has been ready since this process became the leader
};

std::string NodeLifecycle::sign_of_life(const Node& node) const {
  std::string sign;
  if (const auto lease = leases_.get(kLeaseNamespace, node.metadata.name); lease && lease->spec.renewTime) {
    sign = std::to_string(lease->spec.renewTime->unix_us);
  }
  if (const auto* ready = find_condition(node.status.conditions, "Ready"))
    sign += "|" + std::to_string(ready->lastHeartbeatTime.unix_ms);
  return sign;
}

bool is_ready(const Node& node, const NodePlan* plan) {
  return (plan == nullptr || !plan->mark_pods_not_ready) && is_true(node.status.conditions, "Ready");
}

void NodeLifecycle::refresh_zones(std::int64_t now_ms) {
  if (zones_read_ms_ != 0 && now_ms - zones_read_ms_ < kZonesPeriodMs) return;
  zones_read_ms_ = now_ms;
  for (const auto& node : nodes_.list())
    zones_.set(node->metadata.name, zone_key(*node), is_ready(*node, nullptr));
}

// Adds the NoExecute taint only when the zone's eviction rate limit allows it, and removes it when all nodes
// are lost.
void NodeLifecycle::limit_eviction(const Node& node, NodePlan& plan) {
  const std::int64_t now_ms = context_.clock.now_ms();
  refresh_zones(now_ms);
  const std::string zone = zone_key(node);
  zones_.set(node.metadata.name, zone, is_ready(node, &plan));
  const bool all = zones_.all_disrupted();
  const bool is_starting = !was_ready_;
  if (!all) was_ready_ = true;
  if (all != all_disrupted_ && was_ready_) {
    if (!is_starting) {  // during cluster start-up, unready nodes are normal
      log_warning(all ? "no node is ready: no pods are evicted"
                      : "nodes are ready again: pods of lost nodes may be evicted",
                  {});
    }
    // No node could report during the outage, so all nodes get a new grace period.
    for (auto& [name, heartbeat] : heartbeats_) heartbeat.seen_ms = now_ms;
  }
  all_disrupted_ = all;
  if (all) {
    plan.taints = without_eviction(node.spec.taints, plan.taints);
  } else if (plan.taints && wants_eviction_turn(node.spec.taints, *plan.taints)) {
    const std::int64_t wait_ms = zones_.take_turn_ms(zone, now_ms, node.metadata.name);
    if (wait_ms == 0) return;
    plan.taints = without_eviction(node.spec.taints, plan.taints);
    plan.recheck_ms = std::min(plan.recheck_ms, wait_ms);
  }
}

ReconcileResult NodeLifecycle::write(const Node& node, const NodePlan& plan) {
  std::string version = node.metadata.resourceVersion;
  if (!plan.conditions.empty()) {
    auto conditions = json::Value::array();
    for (const auto& condition : plan.conditions) conditions.push_back(to_json(condition));
    auto body =
        json::Value::object({{"status", json::Value::object({{"conditions", std::move(conditions)}})}});
    body["metadata"].set("resourceVersion", version);  // the node may have reported meanwhile
    auto done =
        context_.client.patch<Node>("", node.metadata.name, PatchType::kStrategicMerge, body, "status");
    if (!done.ok()) return std::move(done).error();
    version = done->metadata.resourceVersion;
    if (find_condition(plan.conditions, "Ready") != nullptr) {
      context_.events.record_as("node-controller",
                                {client::ref_to(node), client::EventType::kNormal, "NodeNotReady",
                                 "Node " + node.metadata.name + " status is now: NodeNotReady"});
    }
    log_warning("node stopped reporting", {{"node", node.metadata.name}});
  }
  if (!plan.taints) return Requeue::none();
  auto taints = json::Value::array();
  for (const auto& taint : *plan.taints) taints.push_back(to_json(taint));
  auto body = json::Value::object({{"spec", json::Value::object({{"taints", std::move(taints)}})}});
  body["metadata"].set("resourceVersion", version);
  if (plan.taints->empty()) body["spec"].set("taints", nullptr);
  auto done = context_.client.patch<Node>("", node.metadata.name, PatchType::kMerge, body);
  if (!done.ok()) return std::move(done).error();
  return Requeue::none();
}

// Services must not route to pods whose state is unknown. A pod that cannot be changed does not hold up the
// others.
ReconcileResult NodeLifecycle::mark_not_ready(std::vector<PodPointer> pods) {
  // Pods that cannot be changed are retried in each reconciliation, so each reconciliation begins at a
  // different pod.
  if (!pods.empty()) {
    const std::int64_t first = context_.clock.now_ms() % static_cast<std::int64_t>(pods.size());
    std::rotate(pods.begin(), pods.begin() + first, pods.end());
  }
  ReconcileResult result = Requeue::none();
  const Turn turn(context_.clock);
  for (const auto& pod : pods) {
    if (!pod->ready) continue;
    if (turn.over()) return Requeue::after(result.ok() ? 0 : 1'000);
    context_.events.record_as(
        "node-controller", {ref_to(*pod), client::EventType::kWarning, "NodeNotReady", "Node is not ready"});
    const std::string now = format_rfc3339(context_.clock.unix_ms());
    auto condition =
        json::Value::object({{"type", "Ready"}, {"status", "False"}, {"lastTransitionTime", now}});
    // There is no resourceVersion precondition. With one, a user could keep a pod ready by changing it
    // constantly.
    auto body = json::Value::object(
        {{"metadata", json::Value::object({{"uid", pod->metadata.uid}})},
         {"status", json::Value::object({{"conditions", json::Value::array({condition})}})}});
    auto done = context_.client.patch_json(client::kPods, pod->metadata.namespace_, pod->metadata.name,
                                           PatchType::kStrategicMerge, body, "status");
    if (!done.ok() && !client::is_not_found(done.error())) result = std::move(done).error();
  }
  return result;
}

// Running pods are evicted first, because finished pods need no replacement on another node. The namespaces
// take turns, so that the new pods of one namespace do not delay the others.
void sort_for_eviction(std::vector<PodPointer>& pods) {
  std::erase_if(pods, [](const PodPointer& pod) { return pod->metadata.deleting; });
  std::map<std::pair<bool, std::string_view>, std::size_t> counts;
  std::multimap<std::pair<bool, std::size_t>, PodPointer> sorted;
  for (const PodPointer& pod : pods) {
    const std::size_t rank = counts[{pod->finished(), pod->metadata.namespace_}]++;
    sorted.emplace(std::pair(pod->finished(), rank), pod);
  }
  pods.clear();
  for (const auto& [order, pod] : sorted) pods.push_back(pod);
}

ReconcileResult NodeLifecycle::evict(const std::vector<Taint>& taints, std::vector<PodPointer> pods,
                                     std::int64_t* next_ms) {
  sort_for_eviction(pods);
  const std::int64_t now = context_.clock.unix_ms();
  const Turn turn(context_.clock);
  ReconcileResult result = Requeue::none();
  for (const auto& pod : pods) {
    if (turn.over()) {
      *next_ms = 0;
      break;
    }
    // A node can report a time in the future.
    const std::int64_t bound_ms = pod->bound_ms > now ? pod->metadata.created_ms : pod->bound_ms;
    const auto due = eviction_unix_ms(taints, pod->tolerations, bound_ms, now);
    if (!due) continue;
    if (*due > now) {
      *next_ms = std::min(*next_ms, *due - now);
      continue;
    }
    context_.events.record_as(
        "taint-eviction-controller",
        {ref_to(*pod), client::EventType::kNormal, "TaintManagerEviction",
         "Marking for deletion Pod " + pod->metadata.namespace_ + "/" + pod->metadata.name});
    auto done = client::evict(
        context_.client, ref_to(*pod),
        {.reason = "DeletionByTaintManager", .message = "Taint manager: deleting due to NoExecute taint"},
        now);
    if (!done.ok() && !client::is_not_found(done.error()) && !client::is_conflict(done.error()))
      result = std::move(done).error();
  }
  return result;
}

ReconcileResult NodeLifecycle::reconcile(const std::string& name) {
  const auto node = nodes_.get("", name);
  if (!node) {
    heartbeats_.erase(name);
    unwritten_.erase(name);
    zones_.remove(name);
    return Requeue::none();
  }
  NodePlan plan =
      plan_node(*node, sign_of_life(*node), heartbeats_[name], context_.settings.node_monitor_grace_ms,
                context_.clock.now_ms(), context_.clock.unix_ms());
  limit_eviction(*node, plan);
  auto written = write(*node, plan);
  if (!written.ok() && client::is_not_found(written.error())) return Requeue::none();
  const auto pods = pods_.by_index(node_of, name);
  std::int64_t next_ms = std::min(plan.recheck_ms + 20, context_.settings.node_monitor_period_ms);
  if (!written.ok()) {
    std::vector<Taint>& taints = unwritten_[name];
    taints = taints_that_still_evict(*node, plan, taints, context_.clock.unix_ms());
    const ReconcileResult evicted = evict(taints, pods, &next_ms);
    return evicted.ok() ? written : evicted;
  }
  unwritten_.erase(name);
  if (plan.mark_pods_not_ready) {
    const auto marked = mark_not_ready(pods);
    if (!marked.ok())
      log_warning("pods of a lost node still count as ready",
                  {{"node", name}, {"error", marked.error().message}});
    else if (marked->after_ms >= 0)
      next_ms = std::min(next_ms, marked->after_ms);
  }
  auto evicted = evict(plan.taints.value_or(node->spec.taints), pods, &next_ms);
  if (!evicted.ok()) return evicted;
  return Requeue::after(std::max<std::int64_t>(next_ms, 20));
}

// A pod that is bound to a tainted node starts its toleration time at once.
std::vector<std::string> NodeLifecycle::tainted_node_of(const PodView& pod) const {
  const auto node = pod.node.empty() ? nullptr : nodes_.get("", pod.node);
  if (!node || node->spec.taints.empty()) return {};
  return {pod.node};
}

}  // namespace

std::unique_ptr<Loop> make_node_lifecycle(Context& context) {
  return build_controller<NodeLifecycle>(
             context, {.name = "node-lifecycle", .queue = {.backoff_min_ms = 50, .backoff_max_ms = 5'000}})
      .reconciles<Node>()
      .watches<Lease>([](const Lease& lease) { return std::vector{lease.metadata.name}; }, kNodeLeases)
      .watches<PodView>(&NodeLifecycle::tainted_node_of)
      .loop();
}

}  // namespace coxswain::controllers
