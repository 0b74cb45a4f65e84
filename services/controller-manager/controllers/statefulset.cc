// Runs the pods of StatefulSets, which keep their names and their volumes.
#include <algorithm>
#include <set>

#include "libs/api/rules/selector.h"
#include "libs/client/event_recorder.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/pod_control.h"
#include "libs/controllers/revision_history.h"
#include "libs/controllers/status_writer.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/statefulset_claims.h"
#include "services/controller-manager/controllers/statefulset_plan.h"

namespace coxswain::controllers {
namespace {

constexpr client::ResourceInfo kStatefulSets = client::resource_of<StatefulSet>();
constexpr const char* kComponent = "statefulset-controller";
constexpr std::int64_t kRevisionsWaitMs = 50;
constexpr std::int64_t kClaimsWaitMs = 1'000;

class StatefulSets {
 public:
  explicit StatefulSets(Context& context)
      : context_(context),
        sets_(context.informers.get<StatefulSet>().lister()),
        pods_(context.informers.get<PodView>().lister()),
        control_(context, kStatefulSets, kComponent),
        history_(context, kStatefulSets, "controller.kubernetes.io/hash"),
        claims_(context) {
    failures_.watch(context.informers.get<PodView>(), kStatefulSets, context.clock);
  }
  ReconcileResult reconcile(const std::string& key);

 private:
  ReconcileResult sync(const std::string& key, const StatefulSet& set, const Revisions& revisions);
  ReconcileResult apply(const StatefulSet& set, const StatefulSetPlan& plan, const Revisions& revisions,
                        const RevisionView& current);
  ReconcileResult create(const StatefulSet& set, std::vector<StatefulSetPlan::NewPod> pods,
                         const Revisions& revisions, const RevisionView& current);
  ReconcileResult label(const StatefulSet& set, const PodView& pod);
  ReconcileResult count_only(const StatefulSet& set);
  ReconcileResult write_status(const StatefulSet& set, const api::apps::v1::StatefulSetStatus& status);
  std::vector<PodPointer> owned_by(const StatefulSet& set) const {
    return controlled_by(pods_, set.metadata.namespace_, set.metadata.uid);
  }

  Context& context_;
  const client::Lister<StatefulSet>& sets_;
  const client::Lister<PodView>& pods_;
  PodControl control_;
  RevisionHistory history_;
  StatefulClaims claims_;
  FailureMemory failures_{[](const PodView& pod) { return pod.metadata.name; }};
};

ReconcileResult StatefulSets::label(const StatefulSet& set, const PodView& pod) {
  const json::Value labels = identity_labels(set, ordinal_of(set.metadata.name, pod.metadata.name));
  auto done = context_.client.patch_json(
      client::kPods, pod.metadata.namespace_, pod.metadata.name, client::PatchType::kMerge,
      json::Value::object(
          {{"metadata", json::Value::object({{"uid", pod.metadata.uid}, {"labels", labels}})}}));
  if (!done.ok()) return ignore_not_found(done.error());
  return Requeue::none();
}

// Removes the pods that the set would not select, and returns whether there were any. Such a pod would be
// released, and replaced forever if another controller adopts and deletes it.
bool drop_unselected(const StatefulSet& set, std::vector<StatefulSetPlan::NewPod>& pods,
                     const Revisions& revisions, const RevisionView& current) {
  if (!set.spec.selector) return false;
  const api::PreparedSelector selector(*set.spec.selector);
  std::map<std::string, std::string> labels = set.spec.template_.metadata.labels;
  return 0 < std::erase_if(pods, [&](const StatefulSetPlan::NewPod& pod) {
           const json::Value identity = identity_labels(set, pod.ordinal);
           for (const json::Member& label : identity.as_object())
             labels[label.first] = label.second.as_string();
           labels[std::string(kRevisionLabel)] = (pod.updated ? *revisions.current : current).metadata.name;
           return !selector.matches(labels);
         });
}

ReconcileResult StatefulSets::create(const StatefulSet& set, std::vector<StatefulSetPlan::NewPod> pods,
                                     const Revisions& revisions, const RevisionView& current) {
  if (drop_unselected(set, pods, revisions, current)) {
    context_.events.record_as(kComponent, {client::ref_to(set), client::EventType::kWarning, "FailedCreate",
                                           "The selector excludes a label that the controller adds to each "
                                           "pod: create the StatefulSet with another selector"});
  }
  Requeue requeue = Requeue::none();
  const Turn turn(context_.clock);
  std::size_t ready = 0;  // the number of pods whose claims exist
  for (; ready < pods.size() && !turn.over(); ++ready) {
    const auto prepared = claims_.prepare(set, pods[ready].ordinal);
    if (!prepared.ok()) {
      context_.events.record_as(
          kComponent, {client::ref_to(set), client::EventType::kWarning, "FailedCreate",
                       "Error creating a claim for pod " + pod_name(set, pods[ready].ordinal) + ": " +
                           prepared.error().message});
      return prepared.error();
    }
    if (!*prepared) break;
  }
  if (ready < pods.size()) requeue = Requeue::after(kClaimsWaitMs);
  pods.resize(ready);
  if (pods.empty()) return requeue;
  json::Value updated = to_json(set.spec.template_);
  json::Value old;
  if (std::any_of(pods.begin(), pods.end(), [](const auto& pod) { return !pod.updated; })) {
    if (current.metadata.name == revisions.current->metadata.name) {
      old = updated;
    } else {
      auto saved = history_.template_of(current);
      if (!saved.ok()) return std::move(saved).error();
      old = std::move(*saved);
    }
  }
  const client::ObjectRef owner = client::ref_to(set);
  const auto created = control_.create(owner, static_cast<int>(pods.size()), [&](int number) {
    const auto& pod = pods[static_cast<std::size_t>(number)];
    const RevisionView& revision = pod.updated ? *revisions.current : current;
    return stateful_template(set, pod_from_template(owner, pod.updated ? updated : old), pod.ordinal,
                             revision.metadata.name);
  });
  if (!created.result.ok()) return created.result;
  return requeue;
}

ReconcileResult StatefulSets::apply(const StatefulSet& set, const StatefulSetPlan& plan,
                                    const Revisions& revisions, const RevisionView& current) {
  // The owners of claims are set first: the garbage collector deletes a claim with its pod only if the pod
  // owns it.
  const auto kept = claims_.keep(set, plan);
  if (!kept.ok()) return kept.error();
  if (!*kept) return Requeue::after(0);
  for (const auto& pod : plan.unlabelled) {
    auto labelled = label(set, *pod);
    if (!labelled.ok()) return labelled;
  }
  Requeue requeue = Requeue::none();
  if (!plan.create.empty()) {
    auto created = create(set, plan.create, revisions, current);
    if (!created.ok()) return created;
    requeue = *created;
  }
  if (!plan.remove.empty()) {
    auto removed = control_.remove(client::ref_to(set), plan.remove);
    if (!removed.ok()) return removed;
  }
  if (plan.recheck_ms >= 0 && (requeue.after_ms < 0 || plan.recheck_ms < requeue.after_ms))
    requeue.after_ms = plan.recheck_ms;
  return requeue;
}

ReconcileResult StatefulSets::write_status(const StatefulSet& set,
                                           const api::apps::v1::StatefulSetStatus& status) {
  auto written = controllers::write_status(context_.client, kStatefulSets, set.metadata, to_json(set.status),
                                           to_json(status));
  if (!written.ok()) return ignore_not_found(written.error());
  return Requeue::none();
}

// The garbage collector deletes the pods of a set that is being deleted.
ReconcileResult StatefulSets::count_only(const StatefulSet& set) {
  const StatefulRevisions names{set.status.currentRevision, set.status.updateRevision};
  StatefulSetPlan plan = plan_statefulset(set, owned_by(set), names, {}, context_.clock.unix_ms());
  plan.status.collisionCount = set.status.collisionCount;
  return write_status(set, plan.status);
}

ReconcileResult StatefulSets::sync(const std::string& key, const StatefulSet& set,
                                   const Revisions& revisions) {
  // Checked before the pods are read: a pod that arrives in between is counted at the next round.
  const bool settled = control_.settled(key);
  Claimant owner = claimant(set);
  owner.accepts = [](std::string_view name, std::string_view pod) { return ordinal_of(name, pod) >= 0; };
  const auto claimed = claim(context_.client, owner, pods_);
  if (!claimed.ok()) return ignore_not_found(claimed.error());
  if (!claimed->has_value()) return Requeue::after(0);  // more objects remain to be adopted
  const std::vector<PodPointer>& pods = **claimed;
  const auto saved = std::find_if(revisions.others.begin(), revisions.others.end(), [&](const auto& other) {
    return other->metadata.name == set.status.currentRevision;
  });
  const RevisionView& current = saved == revisions.others.end() ? *revisions.current : **saved;
  const StatefulRevisions names{current.metadata.name, revisions.current->metadata.name};
  const FailedPlaces failed = failures_.remember(key, pods);
  StatefulSetPlan plan = plan_statefulset(set, pods, names, failed, context_.clock.unix_ms());
  ReconcileResult result =
      settled ? apply(set, plan, revisions, current) : Requeue::postponed(PodControl::kUnsettledMs);
  plan.status.collisionCount = revisions.collisions.value_or(0);
  auto written = write_status(set, plan.status);
  if (!result.ok()) return result;
  if (!written.ok()) return written;
  std::set<std::string> used = {names.current, plan.status.currentRevision};
  for (const auto& pod : pods) {
    const auto revision = pod->metadata.labels.find(std::string(kRevisionLabel));
    if (revision != pod->metadata.labels.end()) used.insert(revision->second);
  }
  const auto removed = history_.remove(
      surplus_revisions(revisions.others, set.spec.revisionHistoryLimit.value_or(10),
                        [&](const RevisionView& old) { return used.count(old.metadata.name) > 0; }));
  if (!removed.ok()) return removed.error();
  return result;
}

ReconcileResult StatefulSets::reconcile(const std::string& key) {
  const auto set = sets_.get(key);
  if (!set) {
    control_.forget(key);
    failures_.forget(key);
    history_.forget(key);
    return Requeue::none();
  }
  if (set->metadata.deletionTimestamp) return count_only(*set);
  const auto revisions = history_.update(revision_owner(*set));
  if (!revisions.ok()) {
    if (client::is_namespace_terminating(revisions.error())) return Requeue::none();
    return ignore_not_found(revisions.error());
  }
  if (!revisions->has_value()) return Requeue::after(kRevisionsWaitMs);
  return sync(key, *set, **revisions);
}

std::vector<std::string> set_of_changed(const client::Change<RevisionView>& change) {
  return owner_of_changed(kStatefulSets, change);
}

}  // namespace

std::unique_ptr<Loop> make_statefulset(Context& context) {
  return build_controller<StatefulSets>(context, {.name = "statefulset", .workers = 2})
      .reconciles<StatefulSet>()
      .owns<PodView>()
      .watches<RevisionView>(set_of_changed)
      .loop();
}

}  // namespace coxswain::controllers
