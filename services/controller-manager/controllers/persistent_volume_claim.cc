// Binds each PersistentVolumeClaim to an existing volume, or to a new volume on a node's disk. Other kinds of
// volumes are created by the provisioner that the StorageClass names.

#include <algorithm>
#include "api/types/core_v1.h"
#include "libs/api/rules/local_volume.h"
#include "libs/client/event_recorder.h"
#include "libs/common/json/string_list.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/persistent_volume_claim_plan.h"

namespace coxswain::controllers {
namespace {

constexpr std::int64_t kLookAgainMs = 5'000;        // how often to check whether a selected node exists
constexpr std::int64_t kDeletedVolumesMs = 30'000;  // how often a blocked claim counts the deleted volumes
constexpr std::int64_t kRemindMs = 15 * 60'000;     // events expire after an hour

json::Value reference_to(const ClaimView& claim) {
  return json::Value::object({{"kind", "PersistentVolumeClaim"},
                              {"apiVersion", "v1"},
                              {"namespace", claim.metadata.namespace_},
                              {"name", claim.metadata.name},
                              {"uid", claim.metadata.uid}});
}

json::Value local_volume_for(const ClaimView& claim, const StorageClassView& storage_class) {
  using json::Value;
  const std::string name = "pvc-" + claim.metadata.uid;
  const Value on_node = Value::object({{"key", "kubernetes.io/hostname"},
                                       {"operator", "In"},
                                       {"values", Value::array({claim.selected_node})}});
  const Value term = Value::object({{"matchExpressions", Value::array({on_node})}});
  const Value required = Value::object({{"nodeSelectorTerms", Value::array({term})}});
  return Value::object(
      {{"metadata", Value::object({{"name", name},
                                   {"finalizers", Value::array({api::kLocalFinalizer})},
                                   {"annotations", Value::object({{"pv.kubernetes.io/provisioned-by",
                                                                   api::kLocalProvisioner}})}})},
       {"spec",
        Value::object({{"capacity", Value::object({{"storage", claim.size}})},
                       {"accessModes", json::list_of_strings(claim.traits.access_modes)},
                       {"claimRef", reference_to(claim)},
                       {"persistentVolumeReclaimPolicy", storage_class.reclaim_policy},
                       {"storageClassName", storage_class.metadata.name},
                       {"csi", Value::object({{"driver", api::kLocalDriver}, {"volumeHandle", name}})},
                       {"nodeAffinity", Value::object({{"required", required}})}})}});
}

class Claims {
 public:
  explicit Claims(Context& context)
      : context_(context),
        claims_(context.informers.get<ClaimView>().lister()),
        volumes_(context.informers.get<VolumeView>().lister()),
        classes_(context.informers.get<StorageClassView>().lister()) {}

  ReconcileResult reconcile(const std::string& key) {
    const auto claim = claims_.get(key);
    if (!claim || claim->metadata.deleting) return Requeue::none();
    const auto storage_class =
        claim->traits.storage_class.empty() ? nullptr : classes_.get("", claim->traits.storage_class);
    const ClaimStep step = next_step(*claim, storage_class.get(), volumes_for(*claim));
    switch (step.kind) {
      case ClaimStep::Kind::kNothing:
        return Requeue::none();
      case ClaimStep::Kind::kClassIsMissing:
        warn(*claim, "storageclass.storage.k8s.io \"" + claim->traits.storage_class +
                         "\" not found: create it or a matching PersistentVolume, or create the claim "
                         "without storageClassName");
        return Requeue::after(kRemindMs);
      case ClaimStep::Kind::kReserve: {
        json::Value body;
        if (step.volume->claim.empty()) body["metadata"]["annotations"].set(api::kBoundByController, "yes");
        return patch<VolumeView>(*step.volume, "spec",
                                 json::Value::object({{"claimRef", reference_to(*claim)}}), std::move(body));
      }
      case ClaimStep::Kind::kTake:
        return patch<ClaimView>(*claim, "spec",
                                json::Value::object({{"volumeName", step.volume->metadata.name}}));
      case ClaimStep::Kind::kFinish:
        return patch<ClaimView>(
            *claim, "status",
            json::Value::object({{"phase", "Bound"},
                                 {"accessModes", json::list_of_strings(step.volume->traits.access_modes)},
                                 {"capacity", json::Value::object({{"storage", step.volume->size}})}}));
      case ClaimStep::Kind::kVolumeIsLost:
        return patch<ClaimView>(*claim, "status", json::Value::object({{"phase", "Lost"}}));
      case ClaimStep::Kind::kCannotMake:
        warn(*claim,
             "This StorageClass creates only empty folders. Create the claim without a dataSource, and with "
             "volumeMode Filesystem");
        return Requeue::none();
      case ClaimStep::Kind::kAskProvisioner: {
        json::Value metadata;
        for (const char* name : {kStorageProvisioner, "volume.beta.kubernetes.io/storage-provisioner"})
          metadata["annotations"].set(name, storage_class->provisioner);
        return patch<ClaimView>(*claim, "metadata", std::move(metadata));
      }
      case ClaimStep::Kind::kMakeVolume:
        break;
    }
    if (has_many_deleted_volumes(claim->metadata.namespace_, claim->selected_node)) {
      warn(*claim, "Too many deleted volumes of this namespace wait for the node " + claim->selected_node +
                       ". Start that node. If it is gone for good, remove the finalizer "
                       "coxswain.io/local-volume from its Terminating PersistentVolumes");
      return Requeue::after(kDeletedVolumesMs);
    }
    // Users can write any node name into the annotation, but only an existing node can delete its volume
    // later.
    const auto node =
        context_.client.get_json(client::resource_of<api::core::v1::Node>(), "", claim->selected_node);
    if (!node.ok() && client::is_not_found(node.error())) return Requeue::after(kLookAgainMs);
    if (!node.ok()) return node.error();
    const auto made = context_.client.create_json(client::resource_of<VolumeView>(), "",
                                                  local_volume_for(*claim, *storage_class));
    if (!made.ok() && !client::is_already_exists(made.error())) return made.error();
    return Requeue::none();  // the new volume's event triggers the next step
  }

  // Returns the claims to reconcile when a volume changes: the volume's claim, or all claims that wait for
  // one.
  std::vector<std::string> keys_of(const VolumeView& volume) const {
    if (!volume.claim.empty()) return {volume.claim};
    std::vector<std::string> out;
    for (const auto& claim : claims_.list())
      if (claim->volume.empty() ? claim->traits.storage_class == volume.traits.storage_class
                                : claim->volume == volume.metadata.name)
        out.push_back(client::key_of(*claim));
    return out;
  }

  std::vector<std::string> waiting_for(const StorageClassView& storage_class) const {
    VolumeView any;
    any.traits.storage_class = storage_class.metadata.name;
    return keys_of(any);
  }

 private:
  void warn(const ClaimView& claim, const std::string& message) {
    context_.events.record_as(
        "persistentvolume-controller",
        {{"v1", "PersistentVolumeClaim", claim.metadata.namespace_, claim.metadata.name, claim.metadata.uid},
         client::EventType::kWarning,
         "ProvisioningFailed",
         message});
  }

  // A deleted volume stays until its node has removed the files, and no quota counts it meanwhile. The limit
  // is for each node, so that a broken or hostile node cannot block the claims on other nodes.
  bool has_many_deleted_volumes(const std::string& ns, const std::string& node) const {
    constexpr std::ptrdiff_t kMostDeleted = 100;
    const std::string prefix = ns + "/";
    return std::ranges::count_if(volumes_.list(), [&](const auto& volume) {
             return volume->metadata.deleting && volume->driver == api::kLocalDriver &&
                    !volume->is_protected && volume->claim.starts_with(prefix) &&
                    std::ranges::contains(volume->nodes, node);
           }) >= kMostDeleted;
  }

  // Returns the candidate volumes. Most claims are bound and name their volume, which is then the only
  // candidate.
  std::vector<std::shared_ptr<const VolumeView>> volumes_for(const ClaimView& claim) const {
    if (claim.volume.empty()) return volumes_.list();
    const std::shared_ptr<const VolumeView> named = volumes_.get(claim.volume);
    if (named == nullptr) return {};
    return {named};
  }

  // `part`: "metadata", "spec" or "status". The server refuses the patch if the object has changed meanwhile.
  // Then the controller tries again.
  template <typename T>
  ReconcileResult patch(const T& object, const char* part, json::Value change, json::Value body = {}) {
    const bool is_status = std::string_view(part) == "status";
    body.set(part, std::move(change));
    body["metadata"].set("resourceVersion", object.metadata.resourceVersion);
    const auto patched =
        context_.client.patch_json(client::resource_of<T>(), object.metadata.namespace_, object.metadata.name,
                                   client::PatchType::kMerge, body, is_status ? "status" : "");
    if (!patched.ok() && !client::is_not_found(patched.error())) return patched.error();
    return Requeue::none();
  }

  Context& context_;
  const client::Lister<ClaimView>& claims_;
  const client::Lister<VolumeView>& volumes_;
  const client::Lister<StorageClassView>& classes_;
};

}  // namespace

std::unique_ptr<Loop> make_persistent_volume_claim(Context& context) {
  return build_controller<Claims>(context, {.name = "persistentvolumeclaim"})
      .reconciles<ClaimView>()
      .watches<VolumeView>(&Claims::keys_of)
      .watches<StorageClassView>(&Claims::waiting_for)
      .loop();
}

}  // namespace coxswain::controllers
