// Derives a container's cgroup from the cgroup of one of its processes. The two differ if the container has
// created subgroups. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coxswain::kubelet {

// Whether a cgroup with this name, directly below the root, is the one for all pods.
bool is_pods_group(std::string_view name);

// Returns "/coxswain/ID" for "/coxswain/ID/inner", and "" for a path that is not in a container of a pod.
std::string container_group(const std::string& path);

// Returns the cgroup of the container with this id, wherever the runtime has put it.
std::string container_group(const std::string& path, const std::string& id);

// The cgroups that Docker or containerd may give to a container. The first is the one without systemd.
std::vector<std::string> possible_groups(const std::string& id);

}  // namespace coxswain::kubelet
