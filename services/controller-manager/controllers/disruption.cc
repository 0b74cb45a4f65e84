// Says in the status of each PodDisruptionBudget how many of its pods may be evicted. The api-server refuses
// further evictions (pods/eviction).
#include <map>

#include "api/types/apps_v1.h"
#include "libs/api/rules/selector.h"
#include "libs/client/discovery.h"
#include "libs/client/event_recorder.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/disruption_plan.h"
#include "services/controller-manager/controllers/replication_controller_view.h"

namespace coxswain::controllers {
namespace {

using api::apps::v1::Deployment;
using api::apps::v1::ReplicaSet;
using api::apps::v1::StatefulSet;
using api::meta::v1::OwnerReference;

constexpr const char* kComponent = "controllermanager";

struct Scale {
  std::string uid;
  std::int64_t replicas = 0;
};

// Looks up the desired replica counts of the pods' owners.
class Scales {
 public:
  explicit Scales(Context& context)
      : client_(context.client),
        sets_(context.informers.get<ReplicaSet>().lister()),
        stateful_sets_(context.informers.get<StatefulSet>().lister()),
        deployments_(context.informers.get<Deployment>().lister()),
        controllers_(context.informers.get<ReplicationController>().lister()) {}

  // The error says why the replica count is unknown, or is "" if the owner does not exist. `served` caches
  // the result of API discovery for later calls.
  Result<Scale, std::string> of(const std::string& ns, const OwnerReference& owner,
                                std::optional<client::ServedKinds>& served) {
    if (owner.kind == "ReplicaSet" && owner.apiVersion.starts_with("apps/")) {
      const auto set = sets_.get(ns, owner.name);
      if (set && set->metadata.uid == owner.uid) return of_set(ns, *set);
    }
    if (const auto scale = cached(stateful_sets_, ns, owner)) return *scale;
    if (const auto scale = cached(deployments_, ns, owner)) return *scale;
    if (const auto scale = cached(controllers_, ns, owner)) return *scale;
    return ask(ns, owner, served);
  }

 private:
  template <typename T>
  static std::optional<Scale> cached(const client::Lister<T>& objects, const std::string& ns,
                                     const OwnerReference& owner) {
    const auto object = owner.kind == T::kKind ? objects.get(ns, owner.name) : nullptr;
    if (!object || object->metadata.uid != owner.uid) return std::nullopt;
    return Scale{owner.uid, object->spec.replicas.value_or(1)};
  }

  // The pods of a Deployment belong to several ReplicaSets while it is rolled out.
  Scale of_set(const std::string& ns, const ReplicaSet& set) const {
    const OwnerReference* owner = controller_of(set.metadata.ownerReferences);
    if (owner != nullptr && owner->kind == "Deployment") {
      const auto deployment = deployments_.get(ns, owner->name);
      if (deployment && deployment->metadata.uid == owner->uid)
        return {owner->uid, deployment->spec.replicas.value_or(1)};
    }
    return {set.metadata.uid, set.spec.replicas.value_or(1)};
  }

  // Reads the `scale` subresource of an owner of any other kind, such as a custom one.
  Result<Scale, std::string> ask(const std::string& ns, const OwnerReference& owner,
                                 std::optional<client::ServedKinds>& served) {
    if (!served) {
      auto found = client::discover(client_);
      if (!found.ok()) return found.error().message;
      served = *std::move(found);
    }
    for (const client::ServedKind& kind : served->kinds) {
      const client::ResourceInfo info = kind.info();
      // The author of the pod may have no permission to read a cluster-scoped object.
      if (!kind.namespaced || kind.kind != owner.kind || info.api_version() != owner.apiVersion) continue;
      const auto scale = client_.raw("GET", info.path(ns, owner.name, "scale"));
      if (!scale.ok() && scale.error().code != 404) return scale.error().message;
      if (scale.ok() && scale->get_string_path({"metadata", "uid"}) == owner.uid) {
        const json::Value* spec = scale->find("spec");
        return Scale{owner.uid, spec == nullptr ? 0 : spec->get_int("replicas")};
      }
      if (scale.ok() || !scale.error().name.empty()) break;  // the owner was replaced or deleted
      return kind.plural + (kind.group.empty() ? "" : "." + kind.group) +
             " does not implement the scale subresource";
    }
    return std::string();
  }

  client::ApiClient& client_;
  const client::Lister<ReplicaSet>& sets_;
  const client::Lister<StatefulSet>& stateful_sets_;
  const client::Lister<Deployment>& deployments_;
  const client::Lister<ReplicationController>& controllers_;
};

class Budgets {
 public:
  explicit Budgets(Context& context)
      : context_(context),
        budgets_(context.informers.get<PodDisruptionBudget>().lister()),
        pods_(context.informers.get<PodView>().lister()),
        scales_(context) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto budget = budgets_.get(key);
    if (!budget) return Requeue::none();
    const std::vector<PodPointer> pods = selected(*budget);
    const std::int64_t now_ms = context_.clock.unix_ms();
    std::int64_t expected = 0;
    if (needs_scale(*budget)) {
      const auto sum = expected_pods(*budget, pods);
      if (!sum.ok()) return write(*budget, uncounted(*budget, sum.error(), now_ms), -1);
      expected = *sum;
    }
    DisruptionPlan plan = plan_disruption(*budget, pods, expected, now_ms);
    return write(*budget, std::move(plan.status), plan.recheck_ms);
  }

 private:
  std::vector<PodPointer> selected(const PodDisruptionBudget& budget) const {
    if (!budget.spec.selector) return {};
    const api::PreparedSelector selector(*budget.spec.selector);
    std::vector<PodPointer> pods = pods_.list(budget.metadata.namespace_);
    std::erase_if(pods, [&](const PodPointer& pod) { return !selector.matches(pod->metadata.labels); });
    return pods;
  }

  // Pods without an owner do not add to the expected count, because no controller recreates them.
  Result<std::int64_t, std::string> expected_pods(const PodDisruptionBudget& budget,
                                                  const std::vector<PodPointer>& pods) {
    std::map<std::string, std::string> owners;     // uid of the owner -> uid of its Scale
    std::map<std::string, std::int64_t> replicas;  // by the uid of the Scale
    std::optional<client::ServedKinds> served;
    bool unmanaged = false;
    for (const PodPointer& pod : pods) {
      const OwnerReference* owner = controller_of(pod->metadata.ownerReferences);
      unmanaged = unmanaged || owner == nullptr;
      if (owner == nullptr || owners.count(owner->uid) != 0) continue;
      const auto scale = scales_.of(budget.metadata.namespace_, *owner, served);
      if (!scale.ok() && scale.error().empty())
        return "found no controllers for pod \"" + pod->metadata.name + "\"";
      if (!scale.ok()) return scale.error();
      owners.emplace(owner->uid, scale->uid);
      replicas[scale->uid] = scale->replicas;
    }
    if (unmanaged) {
      context_.events.record_as(
          kComponent,
          {client::ref_to(budget), client::EventType::kWarning, "UnmanagedPods",
           "Some of the pods that this PodDisruptionBudget selects have no controller, so it is unknown how "
           "many there should be. Set spec.minAvailable to a number to count them, too."});
    }
    std::int64_t sum = 0;
    for (const auto& [uid, count] : replicas) sum += count;
    return sum;
  }

  ReconcileResult write(const PodDisruptionBudget& budget, api::policy::v1::PodDisruptionBudgetStatus status,
                        std::int64_t recheck_ms) {
    if (!(to_json(status) == to_json(budget.status))) {
      PodDisruptionBudget update = budget;
      update.status = std::move(status);
      // The server refuses this if an eviction has changed the budget meanwhile.
      const auto written = context_.client.update(update, "status");
      if (!written.ok()) return ignore_not_found(written.error());
    }
    return recheck_ms < 0 ? Requeue::none() : Requeue::after(recheck_ms);
  }

  Context& context_;
  const client::Lister<PodDisruptionBudget>& budgets_;
  const client::Lister<PodView>& pods_;
  Scales scales_;
};

// Enqueues all budgets of a namespace after a pod has changed. A worker does this, because many budgets would
// block the informers' threads.
class BudgetsOfNamespace {
 public:
  BudgetsOfNamespace(Context& context, Controller& budgets)
      : budgets_(context.informers.get<PodDisruptionBudget>().lister()), controller_(budgets) {}

  ReconcileResult reconcile(const std::string& ns) {
    for (const auto& budget : budgets_.list(ns)) controller_.enqueue(client::key_of(*budget));
    return Requeue::none();
  }

 private:
  const client::Lister<PodDisruptionBudget>& budgets_;
  Controller& controller_;
};

// Kubelets write the status of pods often, and most of these changes do not affect a budget.
bool concerns_budgets(const client::Change<PodView>& change) {
  if (!change.old_object) return true;
  const PodView &before = *change.old_object, &now = *change.object;
  return before.ready != now.ready || before.metadata.deleting != now.metadata.deleting ||
         before.metadata.labels != now.metadata.labels || before.metadata.uid != now.metadata.uid ||
         before.metadata.ownerReferences.size() != now.metadata.ownerReferences.size();
}

}  // namespace

std::unique_ptr<Loop> make_disruption(Context& context) {
  auto budgets = build_controller<Budgets>(
                     context, {.name = "disruption", .workers = 2, .queue = {.backoff_max_ms = 60'000}})
                     .reconciles<PodDisruptionBudget>();
  auto pods = std::make_unique<ControllerLoop<BudgetsOfNamespace>>(
      ControllerOptions{.name = "disruption-pods"},
      std::make_shared<BudgetsOfNamespace>(context, budgets.controller()));
  context.informers.get<PodView>().add_handler(
      [&queue = pods->controller()](const client::Change<PodView>& change) {
        if (concerns_budgets(change)) queue.enqueue(change.object->metadata.namespace_);
      });
  return together(std::move(pods), budgets.loop());
}

}  // namespace coxswain::controllers
