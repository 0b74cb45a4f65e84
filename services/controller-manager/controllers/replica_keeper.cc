#include "services/controller-manager/controllers/replica_keeper.h"

#include "libs/common/base/utf8.h"
#include "libs/controllers/conditions.h"
#include "libs/controllers/status_writer.h"

namespace coxswain::controllers {

using api::apps::v1::ReplicaSet;

ReplicaKeeper::ReplicaKeeper(Context& context, const Sets& sets, std::string component)
    : context_(context),
      sets_(sets),
      pods_(context.informers.get<PodView>().lister()),
      control_(context, sets.kind, std::move(component)),
      failures_([](const PodView&) { return std::string(); }) {
  failures_.watch(context.informers.get<PodView>(), sets.kind, context.clock);
}

std::map<std::string, int> ReplicaKeeper::related_per_node(const ReplicaSet& set) const {
  std::map<std::string, int> out;
  const std::string& ns = set.metadata.namespace_;
  std::vector<std::string> related = {set.metadata.uid};
  if (const auto* owner = controller_of(set.metadata.ownerReferences)) {
    for (const auto& other : controlled_by(sets_.objects, sets_.view, ns, owner->uid)) {
      const std::string uid(sets_.view(other.get()).uid);
      if (uid != set.metadata.uid) related.push_back(uid);
    }
  }
  for (const std::string& uid : related) {
    for (const auto& pod : controlled_by(pods_, ns, uid)) {
      if (pod->active() && !pod->node.empty()) ++out[pod->node];
    }
  }
  return out;
}

ReconcileResult ReplicaKeeper::write_status(const ReplicaSet& set, api::apps::v1::ReplicaSetStatus status,
                                            const ReconcileResult& managed, const char* failure_reason) {
  const auto* earlier = find_condition(status.conditions, "ReplicaFailure");
  if (managed.ok()) {
    remove_condition(status.conditions, "ReplicaFailure");
  } else if (earlier == nullptr || earlier->reason != failure_reason) {
    // Keeps the first error message. Each error may name a different pod, and each status update would
    // trigger another attempt at once.
    api::apps::v1::ReplicaSetCondition failure;
    failure.type = "ReplicaFailure";
    failure.status = "True";
    failure.reason = failure_reason;
    failure.message = utf8_start(managed.error().message, 8 << 10);
    set_condition(status.conditions, std::move(failure), context_.clock.unix_ms());
  }
  if (sets_.kind.kind != ReplicaSet::kKind) status.terminatingReplicas.reset();
  auto written = controllers::write_status(context_.client, sets_.kind, set.metadata, to_json(set.status),
                                           to_json(status));
  if (!written.ok() && !client::is_not_found(written.error())) return std::move(written).error();
  return managed;
}

ReconcileResult ReplicaKeeper::reconcile(const std::string& key, const ReplicaSet* set) {
  if (set == nullptr) {
    control_.forget(key);
    failures_.forget(key);
    return Requeue::none();
  }
  // Checked before the pods are read: a pod that arrives in between is counted at the next round.
  const bool settled = control_.settled(key);
  Claimant owner = claimant(*set);
  owner.resource = sets_.kind;
  const auto claimed = claim(context_.client, owner, pods_);
  if (!claimed.ok()) return ignore_not_found(claimed.error());
  if (!claimed->has_value()) return Requeue::after(0);  // more pods remain to be adopted
  const std::vector<PodPointer>& owned = **claimed;
  // The pods per node matter only for a scale-down, and counting them means reading the sibling sets.
  const bool shrinks = static_cast<int>(owned.size()) > set->spec.replicas.value_or(1);
  const auto related = shrinks ? related_per_node(*set) : std::map<std::string, int>{};
  const int missing =
      set->spec.replicas.value_or(1) -
      static_cast<int>(std::ranges::count_if(owned, [](const PodPointer& pod) { return pod->active(); }));
  FailedPlaces failed = failures_.remember(key, owned);
  const ReplicaSetPlan plan = plan_replicaset(*set, owned, related, context_.clock.unix_ms(), failed[""],
                                              failures_.count(key, missing));
  if (settled && plan.create > 0 && !plan.holds_back) failures_.begin_count(key, context_.clock.unix_ms());
  ReconcileResult managed = Requeue::none();
  const auto& meta = set->metadata;
  const client::ObjectRef ref =
      client::ref_to(sets_.kind, meta.namespace_, meta.name, meta.uid, meta.resourceVersion, {});
  if (settled && plan.create > 0) managed = control_.create(ref, to_json(set->spec.template_), plan.create);
  if (settled && !plan.remove.empty()) managed = control_.remove(ref, plan.remove);
  auto result =
      write_status(*set, plan.status, managed, plan.remove.empty() ? "FailedCreate" : "FailedDelete");
  if (result.ok() && plan.recheck_ms >= 0) return Requeue::after(plan.recheck_ms);
  if (result.ok() && !settled) return Requeue::after(PodControl::kUnsettledMs);
  return result;
}

}  // namespace coxswain::controllers
