// subPath: a part of a volume that a container gets to see. Containers may change the volume meanwhile.
#pragma once

#include <functional>
#include <string>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

using SourceCheck = std::function<Result<void>(const Descriptor& volume, const Descriptor& source)>;

// Mounts the path `relative` of the folder `volume` at `point`, replacing any earlier mount. It mounts
// exactly the file that it has checked, so no symlink can escape the volume, now or later. `propagation` is
// Mount::propagation. A missing path is created as a folder, unless `may_create` fails; then that error is
// returned. `may_mount` can refuse the file that the path resolves to.
Result<void> mount_sub_path(const std::string& volume, const std::string& relative, const std::string& point,
                            const std::string& propagation, const std::function<Result<void>()>& may_create,
                            const SourceCheck& may_mount);

// Makes the mount at `point` read-only. Mounts that are bound from it are read-only from their start.
Result<void> make_read_only(const std::string& point);

// Creates the folder `relative` in `volume` if that path is missing and `may_create` succeeds.
Result<void> make_nested_point(const std::string& volume, const std::string& relative,
                               const std::function<Result<void>()>& may_create);

// Unmounts `point` and removes it, so that no container can start with an empty folder in its place. If a
// regular file was mounted there, it returns a descriptor (O_PATH) of that file. After a failure, the pod's
// teardown removes the leftovers.
Descriptor release_sub_path(const std::string& point);

}  // namespace coxswain::kubelet
