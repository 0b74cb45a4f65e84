// Gives each VolumeAttributesClass its finalizer, and removes it from a deleted class that no claim or volume
// names.
#include "libs/api/rules/local_volume.h"
#include "libs/client/finalizers.h"
#include "libs/controllers/builder.h"
#include "services/controller-manager/context.h"
#include "services/controller-manager/controllers/volume_views.h"

namespace coxswain::controllers {
namespace {

// The names of the classes serve as keys of an index, and as keys of the queue.
std::vector<std::string> attributes_of_claim(const ClaimView& claim) { return claim.attributes_classes; }
std::vector<std::string> attributes_of_volume(const VolumeView& volume) { return volume.attributes_classes; }

class AttributesClassProtection {
 public:
  explicit AttributesClassProtection(Context& context)
      : context_(context),
        classes_(context.informers.get<AttributesClassView>().lister()),
        claims_(context.informers.get<ClaimView>().lister()),
        volumes_(context.informers.get<VolumeView>().lister()) {}

  ReconcileResult reconcile(const std::string& name) {
    const auto found = classes_.get(name);
    if (!found) return Requeue::none();
    if (!found->metadata.deleting && !found->is_protected) return protect(name);
    if (!found->metadata.deleting || !found->is_protected) return Requeue::none();
    if (!claims_.by_index(attributes_of_claim, name).empty() ||
        !volumes_.by_index(attributes_of_volume, name).empty())
      return Requeue::none();
    const auto removed =
        client::remove_finalizer(context_.client, client::resource_of<AttributesClassView>(),
                                 {"", name, found->metadata.uid}, api::kAttributesClassProtection);
    if (!removed.ok()) return ignore_not_found(removed.error());
    return Requeue::none();
  }

 private:
  // Admission adds the finalizer only to new classes.
  ReconcileResult protect(const std::string& name) {
    json::Value change;
    change["metadata"]["finalizers"].push_back(api::kAttributesClassProtection);
    const auto patched = context_.client.patch_json(client::resource_of<AttributesClassView>(), "", name,
                                                    client::PatchType::kStrategicMerge, change);
    if (!patched.ok()) return ignore_not_found(patched.error());
    return Requeue::none();
  }

  Context& context_;
  const client::Lister<AttributesClassView>& classes_;
  const client::Lister<ClaimView>& claims_;
  const client::Lister<VolumeView>& volumes_;
};

}  // namespace

std::unique_ptr<Loop> make_attributes_class_protection(Context& context) {
  return build_controller<AttributesClassProtection>(context, {.name = "vac-protection"})
      .reconciles<AttributesClassView>()
      .watches<ClaimView>(attributes_of_claim)
      .watches<VolumeView>(attributes_of_volume)
      .loop();
}

}  // namespace coxswain::controllers
