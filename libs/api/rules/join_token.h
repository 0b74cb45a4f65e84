// How many nodes a bootstrap token may make (decision 0038). These are annotations of its Secret.
#pragma once

namespace coxswain::api {

// The approver counts it down. A token without it makes any number of nodes, as in Kubernetes.
inline constexpr const char* kNodesLeftAnnotation = "coxswain.io/nodes-left";
// The name that was counted last. Asking for it again costs nothing, so the approver can repeat its steps.
inline constexpr const char* kLastNodeAnnotation = "coxswain.io/last-node";

}  // namespace coxswain::api
