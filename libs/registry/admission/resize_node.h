// What the plugins share that compare a resized pod with its node.
#pragma once

#include <string>

#include "libs/registry/admission/plugin.h"

namespace coxswain::registry {

// Whether the operation resizes a pod that is bound to a node.
inline bool is_resize_on_node(const Operation& operation) {
  return operation.group.empty() && operation.resource == "pods" && operation.subresource == "resize" &&
         operation.old != nullptr && !operation.object.get_string_path({"spec", "nodeName"}).empty();
}

struct NodeOfPod {
  std::string name;
  const json::Value* object = nullptr;  // null if the node does not exist

  std::string not_found() const { return "node \"" + name + "\" not found"; }
};

inline NodeOfPod find_node_of_pod(AdmissionView& view, const json::Value& pod) {
  NodeOfPod node{.name = pod.get_string_path({"spec", "nodeName"})};
  node.object = view.find("", "nodes", "", node.name);
  return node;
}

}  // namespace coxswain::registry
