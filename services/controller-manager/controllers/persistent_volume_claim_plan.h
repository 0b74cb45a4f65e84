// How a PersistentVolumeClaim gets its volume, one step at a time. Pure: each step follows from the objects
// as they are, so a controller that was killed between two steps can resume.
#pragma once

#include <memory>
#include <vector>

#include "services/controller-manager/controllers/volume_views.h"

namespace coxswain::controllers {

struct ClaimStep {
  enum class Kind {
    kNothing,
    kReserve,         // write the claim into the volume
    kTake,            // write the volume into the claim
    kFinish,          // claim and volume name each other: the claim is bound
    kMakeVolume,      // create a volume on the claim's selected node
    kCannotMake,      // the built-in provisioner cannot create such a volume
    kAskProvisioner,  // annotate the claim for an external provisioner
    kClassIsMissing,  // no volume fits, and the StorageClass does not exist
    kVolumeIsLost     // a bound claim has no volume any more
  };
  Kind kind = Kind::kNothing;
  std::shared_ptr<const VolumeView> volume = nullptr;
};

// `storage_class` is null if the claim has no StorageClass, or if that class does not exist.
ClaimStep next_step(const ClaimView& claim, const StorageClassView* storage_class,
                    const std::vector<std::shared_ptr<const VolumeView>>& volumes);

}  // namespace coxswain::controllers
