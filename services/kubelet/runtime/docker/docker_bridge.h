// The bridge of pods as a network of a Docker Engine, which connects sandboxes to it and gives them
// addresses.
#pragma once

#include <memory>
#include <string>

#include "services/kubelet/network/pod_network.h"
#include "services/kubelet/runtime/docker/docker_json.h"

namespace coxswain::kubelet {

// See make_docker_runtime() for `owner`. `network` is the name of the Docker network. Does not connect yet.
Result<std::unique_ptr<Bridge>> make_docker_bridge(const std::string& socket_path, const std::string& owner,
                                                   const std::string& network = kPodNetwork);

}  // namespace coxswain::kubelet
