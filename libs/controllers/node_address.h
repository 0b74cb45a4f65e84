// A view of a Node, for controllers that publish its address.
#pragma once

#include <string>

#include "libs/api/rules/routable.h"
#include "libs/client/core_kinds.h"
#include "libs/common/base/clock.h"
#include "libs/common/json/members.h"

namespace coxswain::controllers {

struct NodeAddress : client::NodeKind {
  struct Metadata {
    std::string namespace_, name, resourceVersion;
  } metadata;
  Ipv4Address address = 0;  // the first routable InternalIP, or 0
  bool balances = false;    // the node is ready, and no label excludes it from load balancers
  std::int64_t created_ms = 0;
};

inline void from_json(const json::Value& value, NodeAddress& node) {
  node.metadata.name = value.get_string_path({"metadata", "name"});
  node.metadata.resourceVersion = value.get_string_path({"metadata", "resourceVersion"});
  (void)parse_rfc3339(value.get_string_path({"metadata", "creationTimestamp"}), &node.created_ms);
  for (const json::Value& entry : json::list_at_path(value, {"status", "addresses"})) {
    const Ipv4Address address = parse_ipv4(entry.get_string("address")).value_or(0);
    if (node.address == 0 && entry.get_string("type") == "InternalIP" && !api::is_special(address))
      node.address = address;
  }
  if (value.find_path({"metadata", "labels", "node.kubernetes.io/exclude-from-external-load-balancers"}))
    return;
  for (const json::Value& condition : json::list_at_path(value, {"status", "conditions"})) {
    if (condition.get_string("type") != "Ready") continue;
    node.balances = condition.get_string("status") == "True";
    return;  // a node can repeat the condition, but patches change the first one
  }
}

}  // namespace coxswain::controllers
