// Maintains the phase of PersistentVolumes, and deletes released volumes if their reclaim policy says so.
#include "libs/api/rules/local_volume.h"
#include "libs/client/finalizers.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/persistent_volume_claim_plan.h"

namespace coxswain::controllers {
namespace {

std::vector<std::string> claim_of_volume(const VolumeView& volume) { return {volume.claim}; }

// A user can give the claim another volume after this one was reserved for it.
bool holds(const ClaimView& claim, const VolumeView& volume) {
  return claim.metadata.uid == volume.claim_uid &&
         (claim.volume.empty() || claim.volume == volume.metadata.name);
}

class Volumes {
 public:
  explicit Volumes(Context& context)
      : context_(context),
        claims_(context.informers.get<ClaimView>().lister()),
        volumes_(context.informers.get<VolumeView>().lister()) {}

  ReconcileResult reconcile(const std::string& name) {
    const auto volume = volumes_.get(name);
    if (!volume) return Requeue::none();
    if (const api::ApiResult<void> told = tell_node(*volume); !told.ok()) return told.error();
    if (volume->metadata.deleting && !volume->is_protected) return Requeue::none();
    std::string phase = "Available";
    if (!volume->claim_uid.empty()) {
      const auto claim = claims_.get(volume->claim);
      const bool is_spare = claim && claim->metadata.uid == volume->claim_uid && !holds(*claim, *volume);
      if (is_spare && volume->is_bound_by_controller) return unreserve(volume->metadata);
      phase = claim && holds(*claim, *volume) ? "Bound" : "Released";
    }
    // The claim cache may lag behind the volume cache, so the api-server is asked before any data is deleted.
    if (phase == "Released" && still_has_claim(*volume)) return Requeue::after(1'000);
    if (phase != volume->phase) {
      const json::Value status = json::Value::object({{"phase", phase}});
      const auto patched =
          context_.client.patch_json(client::resource_of<VolumeView>(), "", name, client::PatchType::kMerge,
                                     json::Value::object({{"status", status}}), "status");
      if (!patched.ok() && !client::is_not_found(patched.error())) return patched.error();
    }
    if (volume->metadata.deleting) return phase == "Bound" ? Requeue::none() : let_go(volume->metadata);
    if (phase != "Released" || volume->reclaim_policy != "Delete" || volume->driver != api::kLocalDriver)
      return Requeue::none();
    client::DeleteOptions options;
    options.precondition_uid = volume->metadata.uid;
    const auto removed = context_.client.remove_json(client::resource_of<VolumeView>(), "", name, options);
    if (!removed.ok() && !client::is_not_found(removed.error())) return removed.error();
    return Requeue::none();
  }

  std::vector<std::string> keys_of(const ClaimView& claim) const {
    std::vector<std::string> names;
    for (const auto& volume : volumes_.by_index(claim_of_volume, client::key_of(claim)))
      names.push_back(volume->metadata.name);
    return names;
  }

 private:
  // A kubelet is not allowed to list all volumes. This label lets it find the volumes that it must delete.
  api::ApiResult<void> tell_node(const VolumeView& volume) {
    if (!volume.metadata.deleting || volume.driver != api::kLocalDriver || volume.nodes.empty() ||
        volume.metadata.labels.contains(api::kDeletedOnNode))
      return {};
    const json::Value labels = json::Value::object({{api::kDeletedOnNode, volume.nodes.front()}});
    const auto patched = context_.client.patch_json(
        client::resource_of<VolumeView>(), "", volume.metadata.name, client::PatchType::kMerge,
        json::Value::object(
            {{"metadata", json::Value::object({{"uid", volume.metadata.uid}, {"labels", labels}})}}));
    // 422: the name of the node is too long for a label. The kubelet still finds the volume by its folder.
    if (patched.ok() || client::is_not_found(patched.error()) || patched.error().code == 422) return {};
    return patched.error();
  }

  // No pod has used the volume, so another claim may have it.
  ReconcileResult unreserve(const MetaView& volume) {
    json::Value patch;
    patch["metadata"].set("resourceVersion", volume.resourceVersion);
    patch["metadata"]["annotations"].set(api::kBoundByController, nullptr);
    patch["spec"].set("claimRef", nullptr);
    const auto patched = context_.client.patch_json(client::resource_of<VolumeView>(), "", volume.name,
                                                    client::PatchType::kMerge, patch);
    if (!patched.ok() && !client::is_not_found(patched.error())) return patched.error();
    return Requeue::none();
  }

  ReconcileResult let_go(const MetaView& volume) {
    const auto patched = client::remove_finalizer(context_.client, client::resource_of<VolumeView>(),
                                                  {"", volume.name, volume.uid}, api::kVolumeProtection);
    if (!patched.ok() && !client::is_not_found(patched.error())) return patched.error();
    return Requeue::none();
  }

  bool still_has_claim(const VolumeView& volume) {
    const std::size_t slash = volume.claim.find('/');
    const auto claim = context_.client.get_json(
        client::resource_of<ClaimView>(), volume.claim.substr(0, slash), volume.claim.substr(slash + 1));
    if (!claim.ok()) return !client::is_not_found(claim.error());
    return holds(client::decode<ClaimView>(*claim), volume);
  }

  Context& context_;
  const client::Lister<ClaimView>& claims_;
  const client::Lister<VolumeView>& volumes_;
};

}  // namespace

std::unique_ptr<Loop> make_persistent_volume(Context& context) {
  return build_controller<Volumes>(context, {.name = "persistentvolume"})
      .reconciles<VolumeView>()
      .watches<ClaimView>(&Volumes::keys_of)
      .loop();
}

}  // namespace coxswain::controllers
