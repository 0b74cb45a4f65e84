// Requests that connect a client to a pod: exec, attach and port-forward. The client upgrades from HTTP to a
// protocol that the kubelet speaks. This server only forwards the bytes.
#pragma once

#include <initializer_list>
#include <string>
#include <utility>

#include "libs/registry/request/call.h"

namespace coxswain::registry {

// Pairs of query parameter names: the client's name and the kubelet's name.
using PassedParameters = std::initializer_list<std::pair<const char*, const char*>>;

// `path` is the path on the kubelet. With `of_container`, the container's name is appended. Always sends a
// response.
void open_kubelet_tunnel(const CallPtr& call, const std::string& path, bool of_container,
                         PassedParameters parameters);

}  // namespace coxswain::registry
