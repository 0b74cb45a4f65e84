// Derives a container's control group from the control group of one of its processes. The two differ if the
// container has created subgroups. Pure.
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
