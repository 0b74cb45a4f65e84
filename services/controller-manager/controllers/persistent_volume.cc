// Maintains the phase of PersistentVolumes, and deletes released volumes if their reclaim policy says so.
#include "libs/api/rules/local_volume.h"
#include "libs/client/finalizers.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/persistent_volume_claim_plan.h"

namespace coxswain::controllers {
namespace {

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
      phase = claim && claim->metadata.uid == volume->claim_uid ? "Bound" : "Released";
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
    return claim->get_string_path({"metadata", "uid"}) == volume.claim_uid;
  }

  Context& context_;
  const client::Lister<ClaimView>& claims_;
  const client::Lister<VolumeView>& volumes_;
};

std::vector<std::string> volume_of(const ClaimView& claim) {
  if (claim.volume.empty()) return {};
  return {claim.volume};
}

}  // namespace

std::unique_ptr<Loop> make_persistent_volume(Context& context) {
  return build_controller<Volumes>(context, {.name = "persistentvolume"})
      .reconciles<VolumeView>()
      .watches<ClaimView>(volume_of)
      .loop();
}

}  // namespace coxswain::controllers
