// Volumes that expose the files of an image. The image is pulled like that of a container, and each container
// that mounts the volume waits for it. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "libs/common/base/result.h"
#include "services/kubelet/core/model.h"
#include "services/kubelet/runtime/containers.h"

namespace coxswain::kubelet {

// The image volumes that the named container mounts. It may be an ephemeral container.
std::vector<const v1::Volume*> image_volumes(const v1::Pod& pod, const std::string& container);

// The volume's key in maps that track images by container name, such as PodMemory::notes. No container can
// have this name.
std::string image_note_name(const v1::Volume& volume);

// Represents an image volume as a container with the volume's image and pull policy. Returns nullopt if there
// is no such volume.
std::optional<v1::Container> image_volume_as_container(const v1::Pod& pod, const std::string& note_name);

// Leaves the mounting of `images` (ids by volume name) to the runtime. `mounts` begins with the container's
// volumeMounts.
Result<void> leave_images_to_runtime(const v1::Container& container,
                                     const std::map<std::string, std::string>& images,
                                     std::vector<Mount>& mounts);

}  // namespace coxswain::kubelet
