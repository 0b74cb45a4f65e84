// Runs a pod of each DaemonSet on every node that fits.
#include <algorithm>
#include <mutex>
#include <set>

#include "libs/client/event_recorder.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/pod_control.h"
#include "libs/controllers/revision_history.h"
#include "libs/controllers/status_writer.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/daemonset_plan.h"

namespace coxswain::controllers {
namespace {

using api::core::v1::Node;

constexpr client::ResourceInfo kDaemonSets = client::resource_of<DaemonSet>();
constexpr const char* kComponent = "daemonset-controller";
constexpr std::int64_t kRevisionsWaitMs = 50;

class DaemonSets {
 public:
  explicit DaemonSets(Context& context)
      : context_(context),
        sets_(context.informers.get<DaemonSet>().lister()),
        nodes_(context.informers.get<Node>().lister()),
        pods_(context.informers.get<PodView>().lister()),
        control_(context, kDaemonSets, kComponent),
        history_(context, kDaemonSets, std::string(kRevisionLabel)) {
    failures_.watch(context.informers.get<PodView>(), kDaemonSets, context.clock);
  }
  ReconcileResult reconcile(const std::string& key);

 private:
  ReconcileResult sync(const std::string& key, const DaemonSet& set, const Revisions& revisions);
  std::vector<DaemonNode> nodes(const DaemonPlacement& placement) const;
  ReconcileResult apply(const DaemonSet& set, const DaemonPlacement& placement,
                        const DaemonRevision& revision, const DaemonSetPlan& plan);

  Context& context_;
  const client::Lister<DaemonSet>& sets_;
  const client::Lister<Node>& nodes_;
  const client::Lister<PodView>& pods_;
  PodControl control_;
  RevisionHistory history_;
  FailureMemory failures_{[](const PodView& pod) { return target_node(pod); }};
};

// Pods have the hash of their revision as a label.
std::string hash_of(const RevisionView& revision) {
  const auto hash = revision.metadata.labels.find(std::string(kRevisionLabel));
  return hash == revision.metadata.labels.end() ? revision.metadata.name : hash->second;
}

DaemonRevision current_revision(const DaemonSet& set, const Revisions& revisions) {
  DaemonRevision out{{hash_of(*revisions.current)}, {}};
  for (const auto& other : revisions.others) {
    if (other->digest == revisions.current->digest) out.hashes.push_back(hash_of(*other));
  }
  const auto generation = set.metadata.annotations.find(std::string(kTemplateGeneration));
  if (generation != set.metadata.annotations.end()) out.generation = generation->second;
  return out;
}

std::vector<DaemonNode> DaemonSets::nodes(const DaemonPlacement& placement) const {
  std::vector<DaemonNode> out;
  for (const auto& node : nodes_.list()) out.push_back(placement.on(*node));
  std::sort(out.begin(), out.end(), [](const DaemonNode& a, const DaemonNode& b) { return a.name < b.name; });
  return out;
}

ReconcileResult DaemonSets::apply(const DaemonSet& set, const DaemonPlacement& placement,
                                  const DaemonRevision& revision, const DaemonSetPlan& plan) {
  const client::ObjectRef ref = client::ref_to(set);
  if (placement.is_too_large()) {
    context_.events.record_as(
        kComponent,
        {ref, client::EventType::kWarning, "FailedPlacement",
         "The nodeAffinity has too many terms or values: give the nodes a common label, and select that"});
    return Requeue::none();
  }
  for (const auto& pod : plan.finished) {
    const bool failed = pod->phase == "Failed";
    context_.events.record_as(
        kComponent, {ref, failed ? client::EventType::kWarning : client::EventType::kNormal,
                     failed ? "FailedDaemonPod" : "SucceededDaemonPod",
                     std::string(failed ? "Found failed" : "Found succeeded") + " daemon pod " +
                         client::key_of(*pod) + " on node " + target_node(*pod) + ", will try to delete it"});
  }
  ReconcileResult done = Requeue::none();
  if (!plan.create.empty()) {
    const json::Value pod = pod_from_template(ref, daemon_template(set, placement, revision));
    // A pod that the selector does not match would be released and replaced forever.
    const auto selector =
        api::LabelSelector::from_json(set.spec.selector ? to_json(*set.spec.selector) : json::Value());
    if (selector.ok() && !selector->matches(pod.find_path({"metadata", "labels"}))) {
      context_.events.record_as(kComponent, {ref, client::EventType::kWarning, "FailedCreate",
                                             "The selector excludes a label that the controller adds to each "
                                             "pod: create the DaemonSet with another selector"});
      return done;
    }
    const auto created = control_.create(ref, static_cast<int>(plan.create.size()), [&](int number) {
      return daemon_template_on(pod, plan.create[static_cast<std::size_t>(number)]);
    });
    done = created.result;
  }
  if (plan.remove.empty()) return done;
  ReconcileResult removed = control_.remove(ref, plan.remove);
  if (!done.ok()) return done;
  return removed;
}

ReconcileResult DaemonSets::sync(const std::string& key, const DaemonSet& set, const Revisions& revisions) {
  // Checked before the pods are read: a pod that arrives in between is counted at the next round.
  const bool settled = control_.settled(key);
  const auto claimed = claim(context_.client, set, pods_);
  if (!claimed.ok()) return ignore_not_found(claimed.error());
  if (!claimed->has_value()) return Requeue::after(0);  // more objects remain to be adopted
  const std::vector<PodPointer>& pods = **claimed;
  const DaemonPlacement placement(set);
  const DaemonRevision revision = current_revision(set, revisions);
  const FailedPlaces failed = failures_.remember(key, pods);
  DaemonSetPlan plan =
      plan_daemonset(set, nodes(placement), pods, revision, failed, context_.clock.unix_ms());
  ReconcileResult result =
      settled ? apply(set, placement, revision, plan) : Requeue::postponed(PodControl::kUnsettledMs);
  plan.status.collisionCount = revisions.collisions;
  if (!settled) plan.status.observedGeneration = set.status.observedGeneration;
  const auto written =
      write_status(context_.client, kDaemonSets, set.metadata, to_json(set.status), to_json(plan.status));
  if (!result.ok()) return result;
  if (!written.ok()) return ignore_not_found(written.error());
  std::set<std::string> used;
  for (const auto& pod : pods) {
    const auto hash = pod->metadata.labels.find(std::string(kRevisionLabel));
    if (hash != pod->metadata.labels.end()) used.insert(hash->second);
  }
  const auto removed = history_.remove(
      surplus_revisions(revisions.others, set.spec.revisionHistoryLimit.value_or(10),
                        [&](const RevisionView& old) { return used.count(hash_of(old)) > 0; }));
  if (!removed.ok()) return removed.error();
  if (plan.recheck_ms >= 0) return Requeue::after(plan.recheck_ms);
  return result;
}

ReconcileResult DaemonSets::reconcile(const std::string& key) {
  const auto set = sets_.get(key);
  if (!set) {
    control_.forget(key);
    failures_.forget(key);
    history_.forget(key);
    return Requeue::none();
  }
  if (set->metadata.deletionTimestamp) return Requeue::none();  // the garbage collector deletes the pods
  const auto revisions = history_.update(revision_owner(*set));
  if (!revisions.ok()) {
    if (client::is_namespace_terminating(revisions.error())) return Requeue::none();
    return ignore_not_found(revisions.error());
  }
  if (!revisions->has_value()) return Requeue::after(kRevisionsWaitMs);
  return sync(key, *set, **revisions);
}

// Finds the DaemonSets that are affected by changed nodes.
class ChangedNodes {
 public:
  ChangedNodes(Context& context, Controller& sets_queue)
      : sets_(context.informers.get<DaemonSet>().lister()),
        nodes_(context.informers.get<Node>().lister()),
        pods_(context.informers.get<PodView>().lister()),
        sets_queue_(sets_queue) {}

  // Returns whether the change may matter to any DaemonSet.
  bool remember(const client::Change<Node>& change) {
    const Node& node = *change.object;
    if (change.old_object && change.old_object->metadata.labels == node.metadata.labels &&
        taints(*change.old_object) == taints(node)) {
      return false;
    }
    const std::lock_guard lock(mutex_);
    names_.insert(node.metadata.name);
    return true;
  }

  ReconcileResult reconcile(const std::string&) {
    std::set<std::string> names;
    {
      const std::lock_guard lock(mutex_);
      names.swap(names_);
    }
    std::vector<std::shared_ptr<const Node>> nodes;  // null for a deleted node
    for (const std::string& name : names) nodes.push_back(nodes_.get(name));
    for (const auto& set : sets_.list()) {
      if (affected(*set, names, nodes)) sets_queue_.enqueue(client::key_of(*set));
    }
    return Requeue::none();
  }

 private:
  static std::vector<std::string> taints(const Node& node) {
    std::vector<std::string> out;
    for (const auto& taint : node.spec.taints)
      out.push_back(taint.key + "=" + taint.value + ":" + taint.effect);
    return out;
  }

  bool affected(const DaemonSet& set, const std::set<std::string>& names,
                const std::vector<std::shared_ptr<const Node>>& nodes) const {
    // A large DaemonSet is enqueued instead of being checked here, because its work queue serves namespaces
    // round-robin.
    constexpr std::size_t kManyTolerations = 100;
    if (set.spec.template_.spec.tolerations.size() > kManyTolerations) return true;
    std::set<std::string> used;
    for (const auto& pod : controlled_by(pods_, set.metadata.namespace_, set.metadata.uid))
      used.insert(target_node(*pod));
    const DaemonPlacement placement(set);
    auto name = names.begin();
    for (const auto& node : nodes) {
      const DaemonNode wanted = node ? placement.on(*node) : DaemonNode{};
      const bool has_pod = used.count(*name++) > 0;
      if (wanted.fits != has_pod) return true;
    }
    return false;
  }

  const client::Lister<DaemonSet>& sets_;
  const client::Lister<Node>& nodes_;
  const client::Lister<PodView>& pods_;
  Controller& sets_queue_;
  std::mutex mutex_;
  std::set<std::string> names_;  // guarded by mutex_
};

std::vector<std::string> set_of_changed(const client::Change<RevisionView>& change) {
  return owner_of_changed(kDaemonSets, change);
}

}  // namespace

std::unique_ptr<Loop> make_daemonset(Context& context) {
  auto sets =
      build_controller<DaemonSets>(context, {.name = "daemonset", .workers = 2}).reconciles<DaemonSet>();
  sets.owns<PodView>().watches<RevisionView>(set_of_changed);
  auto nodes = std::make_unique<ControllerLoop<ChangedNodes>>(
      ControllerOptions{.name = "daemonset-nodes"},
      std::make_unique<ChangedNodes>(context, sets.controller()));
  context.informers.get<Node>().add_handler(
      [&queue = nodes->controller(), &changed = nodes->reconciler()](const client::Change<Node>& change) {
        if (changed.remember(change)) queue.enqueue("nodes");
      });
  return together(std::move(nodes), sets.loop());
}

}  // namespace coxswain::controllers
