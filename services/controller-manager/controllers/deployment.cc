// Rolls pod templates out through ReplicaSets.
#include <algorithm>

#include "libs/client/event_recorder.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/deletion.h"
#include "libs/controllers/name_hash.h"
#include "libs/controllers/pod_view.h"
#include "libs/controllers/status_writer.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/deployment_plan.h"
#include "services/controller-manager/controllers/deployment_template_digests.h"

namespace coxswain::controllers {
namespace {

using client::PatchType;

class Deployments {
 public:
  explicit Deployments(Context& context)
      : context_(context),
        deployments_(context.informers.get<Deployment>().lister()),
        sets_(context.informers.get<ReplicaSet>().lister()),
        pods_(context.informers.get<PodView>().lister()) {}
  ReconcileResult reconcile(const std::string& key);
  std::vector<std::string> waiting_for(const client::Change<PodView>& change) const;

 private:
  bool old_pods_alive(const Deployment& d, const std::vector<OwnedSet>& sets) const;
  api::ApiResult<std::string> write_revision(const Deployment& d, const std::string& revision);
  ReconcileResult apply(const Deployment& d, const std::vector<OwnedSet>& sets, const DeploymentPlan& plan);
  ReconcileResult create_set(const Deployment& d, const ReplicaSet& set);
  ReconcileResult count_collision(const Deployment& d);
  ReconcileResult change_set(const Deployment& d, const ReplicaSet& seen, const ReplicaSetChange& change);
  void event(const Deployment& d, client::EventType type, std::string reason, std::string message) {
    context_.events.record_as("deployment-controller",
                              {client::ref_to(d), type, std::move(reason), std::move(message)});
  }

  Context& context_;
  const client::Lister<Deployment>& deployments_;
  const client::Lister<ReplicaSet>& sets_;
  const client::Lister<PodView>& pods_;
  TemplateDigests digests_;
};

bool Deployments::old_pods_alive(const Deployment& d, const std::vector<OwnedSet>& sets) const {
  if (d.spec.strategy.type != "Recreate") return false;
  for (const auto& [set, current] : sets) {
    if (current) continue;
    for (const auto& pod : controlled_by(pods_, set->metadata.namespace_, set->metadata.uid)) {
      if (!pod->finished()) return true;  // a terminating pod still runs
    }
  }
  return false;
}

ReconcileResult Deployments::count_collision(const Deployment& d) {
  Deployment update = d;
  update.status.collisionCount = d.status.collisionCount.value_or(0) + 1;
  auto written = context_.client.update(update, "status");
  if (!written.ok()) return std::move(written).error();
  return Requeue::none();  // the changed status enqueues the Deployment again, with another hash
}

ReconcileResult Deployments::create_set(const Deployment& d, const ReplicaSet& set) {
  // A ReplicaSet that the selector does not match would be released and replaced forever.
  if (d.spec.selector && !api::PreparedSelector(*d.spec.selector).matches(set.metadata.labels)) {
    event(
        d, client::EventType::kWarning, "ReplicaSetCreateError",
        "The selector must not use the label pod-template-hash: create the Deployment with another selector");
    return Requeue::none();
  }
  auto created = context_.client.create(set);
  if (created.ok()) {
    if (*set.spec.replicas > 0) {
      event(
          d, client::EventType::kNormal, "ScalingReplicaSet",
          "Scaled up replica set " + set.metadata.name + " from 0 to " + std::to_string(*set.spec.replicas));
    }
    return Requeue::none();
  }
  if (client::is_namespace_terminating(created.error())) return Requeue::none();
  if (!client::is_already_exists(created.error())) {
    event(d, client::EventType::kWarning, "ReplicaSetCreateError",
          "Failed to create new replica set \"" + set.metadata.name + "\": " + created.error().message);
    return std::move(created).error();
  }
  // Either this controller has just created the ReplicaSet, and the informer does not show it yet; or it has
  // another template with the same hash.
  const auto existing = context_.client.get<ReplicaSet>(set.metadata.namespace_, set.metadata.name);
  if (!existing.ok()) return existing.error();
  const auto* owner = controller_of(existing->metadata.ownerReferences);
  const bool ours = owner != nullptr && owner->uid == d.metadata.uid;
  if (ours && comparable_template(existing->spec.template_) == comparable_template(d.spec.template_)) {
    return Requeue::postponed(50);
  }
  const std::int64_t wait_ms =
      collision_wait_ms(d.status.collisionCount.value_or(0), existing->metadata.creationTimestamp.unix_ms,
                        context_.clock.unix_ms());
  if (ours && wait_ms > 0) return Requeue::postponed(wait_ms);
  return count_collision(d);
}

ReconcileResult Deployments::change_set(const Deployment& d, const ReplicaSet& seen,
                                        const ReplicaSetChange& change) {
  auto body = json::Value::object();
  if (!change.annotations.empty()) {
    json::Value& annotations =
        body.set("metadata", json::Value::object()).set("annotations", json::Value::object());
    for (const auto& [key, value] : change.annotations) annotations.set(key, value);
  }
  if (change.scales() || change.min_ready_seconds) {
    json::Value& spec = body.set("spec", json::Value::object());
    if (change.scales()) spec.set("replicas", change.replicas);
    if (change.min_ready_seconds) spec.set("minReadySeconds", *change.min_ready_seconds);
  }
  // The plan is valid only for this resourceVersion. If the object has changed, the write fails, and the
  // controller plans again.
  body["metadata"].set("resourceVersion", seen.metadata.resourceVersion);
  auto done = context_.client.patch<ReplicaSet>(d.metadata.namespace_, change.name, PatchType::kMerge, body);
  if (!done.ok()) return std::move(done).error();
  if (change.scales()) {
    event(d, client::EventType::kNormal, "ScalingReplicaSet",
          std::string("Scaled ") + (change.replicas > change.from ? "up" : "down") + " replica set " +
              change.name + " from " + std::to_string(change.from) + " to " +
              std::to_string(change.replicas));
  }
  return Requeue::none();
}

// Returns the resourceVersion that the Deployment has afterwards.
api::ApiResult<std::string> Deployments::write_revision(const Deployment& d, const std::string& revision) {
  const auto known = d.metadata.annotations.find(std::string(kRevisionAnnotation));
  if (revision.empty() || (known != d.metadata.annotations.end() && known->second == revision))
    return d.metadata.resourceVersion;
  auto body = json::Value::object();
  body["metadata"].set("resourceVersion", d.metadata.resourceVersion);
  body["metadata"]["annotations"].set(kRevisionAnnotation, revision);
  // As in Kubernetes, the annotation is written through the status subresource. A normal write would
  // increment the generation.
  COX_ASSIGN_OR_RETURN(const json::Value written,
                       context_.client.patch_json(client::resource_of<Deployment>(), d.metadata.namespace_,
                                                  d.metadata.name, PatchType::kMerge, body, "status"));
  return written.get_string_path({"metadata", "resourceVersion"});
}

ReconcileResult Deployments::apply(const Deployment& d, const std::vector<OwnedSet>& sets,
                                   const DeploymentPlan& plan) {
  api::meta::v1::ObjectMeta metadata = d.metadata;
  COX_ASSIGN_OR_RETURN(metadata.resourceVersion, write_revision(d, plan.revision));
  // The informer may have newer versions by now, to which the plan does not apply.
  const auto seen = [&](const std::string& name) -> const ReplicaSet& {
    return *std::find_if(sets.begin(), sets.end(), [&](const OwnedSet& owned) {
              return owned.set->metadata.name == name;
            })->set;
  };
  Requeue requeue{plan.recheck_ms};
  if (plan.create) {
    auto created = create_set(d, *plan.create);
    if (!created.ok()) return created;
    if (created->after_ms >= 0) requeue = *created;
  }
  const Turn turn(context_.clock);
  for (const auto& change : plan.changes) {
    if (turn.over()) return Requeue::after(0);
    auto changed = change_set(d, seen(change.name), change);
    if (!changed.ok()) return changed;
  }
  for (const auto& name : plan.remove) {
    if (turn.over()) return Requeue::after(0);
    auto removed = remove_if_unchanged(context_.client, seen(name));
    if (!removed.ok() && !client::is_not_found(removed.error())) return std::move(removed).error();
  }
  COX_RETURN_IF_ERROR(write_status(context_.client, client::resource_of<Deployment>(), metadata,
                                   to_json(d.status), to_json(plan.status)));
  return requeue;
}

ReconcileResult Deployments::reconcile(const std::string& key) {
  const auto d = deployments_.get(key);
  if (!d) return Requeue::none();
  const auto claimed = claim(context_.client, *d, sets_);
  if (!claimed.ok()) return ignore_not_found(claimed.error());
  if (!claimed->has_value()) return Requeue::after(0);  // more ReplicaSets remain to be adopted
  const std::size_t wanted = template_digest(d->spec.template_);
  std::vector<OwnedSet> owned;
  for (const auto& set : **claimed) owned.push_back({set.get(), digests_.of(set, sets_.size()) == wanted});
  const DeploymentPlan plan = plan_rollout(*d, owned, old_pods_alive(*d, owned), context_.clock.unix_ms());
  auto result = apply(*d, owned, plan);
  if (!result.ok()) return ignore_not_found(result.error());
  return result;
}

// A Recreate rollout waits until the last old pod is gone. No ReplicaSet changes at that moment, so the pod's
// event must enqueue the Deployment.
std::vector<std::string> Deployments::waiting_for(const client::Change<PodView>& change) const {
  const PodView& pod = *change.object;
  if (change.type != client::ChangeType::kDeleted && !pod.finished()) return {};
  const std::string& ns = pod.metadata.namespace_;
  const auto set =
      sets_.get(controller_key(client::resource_of<ReplicaSet>(), ns, pod.metadata.ownerReferences));
  if (!set) return {};
  const std::string key =
      controller_key(client::resource_of<Deployment>(), ns, set->metadata.ownerReferences);
  const auto d = deployments_.get(key);
  if (!d || d->spec.strategy.type != "Recreate") return {};
  return {key};
}

}  // namespace

std::unique_ptr<Loop> make_deployment(Context& context) {
  return build_controller<Deployments>(context, {.name = "deployment", .workers = 2})
      .reconciles<Deployment>()
      .owns<ReplicaSet>()
      .watches<PodView>(&Deployments::waiting_for)
      .loop();
}

}  // namespace coxswain::controllers
