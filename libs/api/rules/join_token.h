// Annotations of a bootstrap token's Secret that limit how many nodes may join with it (decision 0038).
#pragma once

namespace coxswain::api {

// How many more nodes may join. The CSR approver decrements this count. Without the annotation, any number of
// nodes may join, as in Kubernetes.
inline constexpr const char* kNodesLeftAnnotation = "coxswain.io/nodes-left";
// The node that was counted last. It is not counted again, so the approver can safely retry.
inline constexpr const char* kLastNodeAnnotation = "coxswain.io/last-node";

}  // namespace coxswain::api
