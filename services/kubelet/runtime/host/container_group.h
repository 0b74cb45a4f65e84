// Finds the control group of a container in the path of a group that one of its processes is in. The two
// differ when the container has made groups below its own. Pure.
#pragma once

#include <string>
#include <string_view>

namespace coxswain::kubelet {

// Whether a group with this name, directly below the root, is the one for all pods.
bool is_pods_group(std::string_view name);

// Returns "/coxswain/ID" for "/coxswain/ID/inner", and "" for a path that is not in a container of a pod.
std::string container_group(const std::string& path);

// The same for the container with this id, wherever the runtime has put its group.
std::string container_group(const std::string& path, const std::string& id);

}  // namespace coxswain::kubelet
