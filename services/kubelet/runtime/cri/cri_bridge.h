// The bridge of pods for a CRI runtime. The kubelet creates the bridge, and writes a CNI configuration. With
// it, the runtime lets the standard plugins connect sandboxes, give them addresses and publish their host
// ports.
#pragma once

#include <memory>
#include <string>

#include "services/kubelet/network/pod_network.h"

namespace coxswain::kubelet {

// `cni_folder`: where the runtime looks for its CNI configuration. Does not connect yet.
Result<std::unique_ptr<Bridge>> make_cri_bridge(const std::string& endpoint, const std::string& cni_folder);

namespace cri {
// The Container Runtime Interface reports only the address of a sandbox. This adds its prefix, and its
// hardware address if the runtime has not reported it. Nothing that a pod does to its network makes this
// fail, because NetworkPolicies are enforced only when all sandboxes of the node are known.
Result<void> read_network_card(ObservedContainer& sandbox);
}  // namespace cri

}  // namespace coxswain::kubelet
