// Names in certificates that more than one program must know.
#pragma once

namespace coxswain::pki {

// The api-server as a client of kubelets. It may ask kubelets, and nothing else: an api-server refuses it,
// so that an address that leads back to an api-server gets nothing from it.
inline constexpr const char* kKubeletClientUser = "kube-apiserver-kubelet-client";
inline constexpr const char* kKubeletClientGroup = "coxswain:kubelet-clients";

// The api-server as a client of the servers of APIServices, which trust it to identify the user. An
// api-server refuses it, too.
inline constexpr const char* kFrontProxyUser = "front-proxy-client";

// A kubelet, as client and as server: this and the node's name, in this group.
inline constexpr const char* kNodeUserPrefix = "system:node:";
inline constexpr const char* kNodesGroup = "system:nodes";

}  // namespace coxswain::pki
