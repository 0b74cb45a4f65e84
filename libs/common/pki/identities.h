// Names in certificates that more than one program must know.
#pragma once

namespace coxswain::pki {

// The api-server's identity as a client of kubelets. Api-servers refuse this user, so an attacker gains
// nothing from a kubelet address that routes back to an api-server.
inline constexpr const char* kKubeletClientUser = "kube-apiserver-kubelet-client";
inline constexpr const char* kKubeletClientGroup = "coxswain:kubelet-clients";

// The api-server's identity as a client of the servers of APIServices, which trust it to identify the user.
// Api-servers refuse this user, too.
inline constexpr const char* kFrontProxyUser = "front-proxy-client";

// The api-server's identity when it searches the audit logs of the other api-servers.
inline constexpr const char* kAuditClientUser = "system:apiserver-audit-client";

// The api-server gives this user less than its role says (decision 0069).
inline constexpr const char* kControllerManagerUser = "system:kube-controller-manager";

// A kubelet's identity, as client and as server, is this prefix plus the node's name, in this group.
inline constexpr const char* kNodeUserPrefix = "system:node:";
inline constexpr const char* kNodesGroup = "system:nodes";

}  // namespace coxswain::pki
