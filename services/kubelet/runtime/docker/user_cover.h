// Keeps a Docker Engine from reading the files of a running container.
//
// Before the Engine starts a command in a container, it looks up the user in /etc/passwd and /etc/group
// there, with the privileges and the memory of the node. A program in the container can replace them by an
// endless file, a FIFO, or a link to a device of the node. So the kubelet covers the Engine's mount of the
// container with a read-only file system that has nothing but copies of these two files. The programs in the
// container use another mount, and notice nothing (decision 0043).
#pragma once

#include <string>

#include "libs/common/base/result.h"

namespace coxswain::kubelet {

// `mount` is where the Engine has mounted the file system of a container. Does nothing if it is covered
// already. A file that is not a regular file, or is too large, is left out. The cover stays when this process
// ends. Calls for one mount must not overlap. kUnimplemented: this machine cannot create covers.
Result<void> cover_users(const std::string& mount);

// When a covered container ends, the Engine unmounts only the top one of these mounts. This unmounts the
// rest.
void unmount_ended(const std::string& mount);

}  // namespace coxswain::kubelet
