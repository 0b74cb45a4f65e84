// Derives the routes to the pods of other nodes from the Node objects.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libs/client/core_kinds.h"
#include "libs/common/json/json.h"
#include "services/kubelet/network/routes.h"

namespace coxswain::kubelet {

// The pod CIDR and the address of a Node, for an informer.
struct NodePlace : client::NodeKind {
  struct Metadata {
    std::string namespace_, name, resourceVersion;
  } metadata;
  std::string pod_cidr, address;  // each is empty until the Node has it
  // The annotation coxswain.io/gateway: the address of the node that connects this one to the other machines.
  std::string gateway;
  std::string created;  // an RFC 3339 time in UTC, which sorts chronologically
};
void from_json(const json::Value& value, NodePlace& node);

// The routes from this node to the pods of all other nodes. A node can write any range into its Node object,
// so only ranges inside `cluster_cidr` are used, and never that of this node's own pods. If ranges overlap, a
// range that the controller-manager could have assigned wins; in a tie, the older Node wins.
std::set<Route> routes_from(const std::string& node_name, const std::string& cluster_cidr,
                            const std::vector<std::shared_ptr<const NodePlace>>& nodes);

}  // namespace coxswain::kubelet
