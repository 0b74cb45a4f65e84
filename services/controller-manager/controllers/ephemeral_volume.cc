// Creates a PersistentVolumeClaim for each `ephemeral` volume of a pod. The pod owns the claim, so the
// garbage collector deletes it.
#include "libs/api/rules/ephemeral_volume.h"

#include "libs/client/event_recorder.h"
#include "libs/client/pods.h"
#include "libs/common/json/members.h"
#include "libs/controllers/builder.h"
#include "libs/controllers/pod_view.h"
#include "libs/controllers/turn.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/volume_views.h"

namespace coxswain::controllers {
namespace {

constexpr std::size_t kMostEphemeralVolumes = 64;  // the scheduler places no pod with more unbound claims

// An index of the pods with ephemeral volumes, by claim.
std::vector<std::string> awaited_claims(const PodView& pod) {
  std::vector<std::string> keys;
  for (const PodClaim& claim : pod.claims)
    if (claim.is_ephemeral && pod.active())
      keys.push_back(client::object_key(pod.metadata.namespace_, claim.name));
  return keys;
}

// Returns at most one claim more than a pod may have.
std::vector<json::Value> ephemeral_claims(const json::Value& pod, const client::ObjectRef& owner) {
  std::vector<json::Value> claims;
  for (const json::Value& volume : json::list_at_path(pod, {"spec", "volumes"})) {
    const json::Value* source = volume.find_path({"ephemeral", "volumeClaimTemplate"});
    if (source == nullptr || source->find("spec") == nullptr || claims.size() > kMostEphemeralVolumes)
      continue;
    json::Value metadata =
        json::Value::object({{"name", api::ephemeral_claim_name(owner.name, volume.get_string("name"))},
                             {"ownerReferences", json::Value::array({to_json(owner_reference(owner))})}});
    for (const char* part : {"labels", "annotations"})
      if (const json::Value* value = source->find_path({"metadata", part})) metadata.set(part, *value);
    claims.push_back(
        json::Value::object({{"metadata", std::move(metadata)}, {"spec", *source->find("spec")}}));
  }
  return claims;
}

std::string claim_if_gone(const client::Change<ClaimView>& change) {
  return change.type == client::ChangeType::kDeleted ? client::key_of(*change.object) : "";
}

class EphemeralVolumes {
 public:
  explicit EphemeralVolumes(Context& context)
      : context_(context),
        pods_(context.informers.get<PodView>().lister()),
        claims_(context.informers.get<ClaimView>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const PodPointer pod = pods_.get(key);
    if (!pod || std::ranges::all_of(awaited_claims(*pod),
                                    [&](const std::string& claim) { return claims_.get(claim) != nullptr; }))
      return Requeue::none();
    // The informer does not cache the claim templates.
    const MetaView& meta = pod->metadata;
    const auto whole = context_.client.get_json(client::kPods, meta.namespace_, meta.name);
    if (!whole.ok()) return ignore_not_found(whole.error());
    if (whole->get_string_path({"metadata", "uid"}) != meta.uid ||
        whole->find_path({"metadata", "deletionTimestamp"}) != nullptr)
      return Requeue::none();
    const client::ObjectRef owner = client::ref_to_pod(meta.namespace_, meta.name, meta.uid);
    const std::vector<json::Value> claims = ephemeral_claims(*whole, owner);
    if (claims.size() > kMostEphemeralVolumes) {
      warn(owner, "the pod has more than " + std::to_string(kMostEphemeralVolumes) +
                      " ephemeral volumes: use fewer");
      return Requeue::none();
    }
    const Turn turn(context_.clock);
    for (const json::Value& claim : claims) {
      if (claims_.get(meta.namespace_, claim.get_string_path({"metadata", "name"}))) continue;
      if (turn.over()) return Requeue::after(0);
      const auto made = context_.client.create_json(client::resource_of<ClaimView>(), meta.namespace_, claim);
      if (made.ok() || client::is_already_exists(made.error())) continue;
      warn(owner, "cannot create the claim of an ephemeral volume: " + made.error().message);
      return made.error();
    }
    return Requeue::none();
  }

  std::vector<std::string> key_if_ephemeral(const PodView& pod) const {
    if (std::ranges::none_of(pod.claims, &PodClaim::is_ephemeral)) return {};
    return {client::key_of(pod)};
  }

  // A new pod of a StatefulSet must wait until the claim of its predecessor is gone.
  std::vector<std::string> pods_that_await(const std::string& claim) const {
    std::vector<std::string> keys;
    for (const PodPointer& pod : pods_.by_index(awaited_claims, claim)) keys.push_back(client::key_of(*pod));
    return keys;
  }

 private:
  void warn(const client::ObjectRef& pod, std::string message) {
    context_.events.record_as("ephemeral_volume",
                              {pod, client::EventType::kWarning, "FailedBinding", std::move(message)});
  }

  Context& context_;
  const client::Lister<PodView>& pods_;
  const client::Lister<ClaimView>& claims_;
};

}  // namespace

std::unique_ptr<Loop> make_ephemeral_volume(Context& context) {
  return build_controller<EphemeralVolumes>(context, {.name = "ephemeral-volume"})
      .watches<PodView>(&EphemeralVolumes::key_if_ephemeral)
      .watches_for_many<ClaimView>(claim_if_gone, &EphemeralVolumes::pods_that_await)
      .loop();
}

}  // namespace coxswain::controllers
