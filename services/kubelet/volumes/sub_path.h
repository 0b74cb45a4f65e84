// subPath: a part of a volume that a container gets to see. Containers may change the volume meanwhile.
#pragma once

#include <functional>
#include <string>

#include "libs/common/base/result.h"
#include "libs/common/files/descriptor.h"

namespace coxswain::kubelet {

// Mounts `relative` of the folder `volume` at `point`, in place of what was there. A missing part is made as
// a folder. It mounts exactly the file that it has checked: no link leads out of the volume, now or later.
// `propagation` is Mount's: it decides whether later mounts on one side appear on the other side.
// `may_create` is asked before a missing part is made, and its error is returned.
Result<void> mount_sub_path(const std::string& volume, const std::string& relative, const std::string& point,
                            const std::string& propagation,
                            const std::function<Result<void>()>& may_create = {});

// Unmounts `point` and removes it, so that no container can start with an empty folder in its place. If a
// regular file was mounted there, it returns a descriptor (O_PATH) of that file. The end of the pod removes
// what this could not.
Descriptor release_sub_path(const std::string& point);

}  // namespace coxswain::kubelet
