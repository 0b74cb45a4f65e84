#include "services/kubelet/core/image_volumes.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "services/kubelet/core/pod_state.h"

namespace coxswain::kubelet {

std::vector<const v1::Volume*> image_volumes(const v1::Pod& pod, const std::string& container) {
  std::vector<const v1::Volume*> out;
  for (const v1::Volume& volume : pod.spec.volumes)
    if (volume.image) out.push_back(&volume);
  if (out.empty()) return out;
  std::set<std::string_view> mounted;
  if (const v1::Container* c = find_container(pod, container)) {
    for (const v1::VolumeMount& mount : c->volumeMounts) mounted.insert(mount.name);
  } else if (const v1::EphemeralContainer* ephemeral = find_ephemeral(pod, container)) {
    for (const v1::VolumeMount& mount : ephemeral->volumeMounts) mounted.insert(mount.name);
  }
  std::erase_if(out, [&](const v1::Volume* volume) { return !mounted.contains(volume->name); });
  return out;
}

std::string image_note_name(const v1::Volume& volume) { return "volume/" + volume.name; }

std::optional<v1::Container> image_volume_as_container(const v1::Pod& pod, const std::string& note_name) {
  for (const v1::Volume& volume : pod.spec.volumes) {
    if (!volume.image || image_note_name(volume) != note_name) continue;
    v1::Container out;
    out.name = note_name;
    out.image = volume.image->reference;
    out.imagePullPolicy = volume.image->pullPolicy;
    return out;
  }
  return std::nullopt;
}

Result<void> leave_images_to_runtime(const v1::Container& container,
                                     const std::map<std::string, std::string>& images,
                                     std::vector<Mount>& mounts) {
  for (std::size_t i = 0; i < container.volumeMounts.size(); ++i) {
    const v1::VolumeMount& wanted = container.volumeMounts[i];
    const auto image = images.find(wanted.name);
    if (image == images.end()) continue;
    // Older runtimes would ignore the subPath, and mount the whole image.
    if (!wanted.subPath.empty() || !wanted.subPathExpr.empty())
      return make_error(ErrorCode::kUnimplemented, "with this container runtime, the image volume \"" +
                                                       wanted.name +
                                                       "\" cannot have a subPath: mount the whole image");
    mounts[i].source.clear();
    mounts[i].image = image->second;
  }
  return {};
}

}  // namespace coxswain::kubelet
