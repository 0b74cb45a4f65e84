// The built-in permissions of kubelets, as in Kubernetes' Node authorizer. They do not depend on roles. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "libs/registry/authorization/access.h"
#include "libs/registry/catalogue/strategy.h"

namespace coxswain::registry {

// The name of the node whose kubelet this user is.
std::optional<std::string_view> node_of(const UserInfo& user);

// Whether this user is a kubelet, or has a token with which a machine joins.
bool is_node_or_joining(const UserInfo& user);

// Whether this user is a kubelet or kube-proxy.
bool is_daemon_of_node(const UserInfo& user);

bool is_event(std::string_view group, std::string_view resource);

// Says why a daemon of a node may not write this stored object, or returns an empty string.
std::string refuse_foreign_object(const UserInfo& user, std::string_view group, std::string_view resource,
                                  const json::Value& stored);

enum class Permission {
  kRefused,
  kAllowed,
  kIfRelated,  // allowed if the node is related to the object: see node_relations.h
};

// admission/node_restriction.cc looks at the objects that a node writes.
Permission node_may(std::string_view node, const Access& access, const Selectors& selectors);

}  // namespace coxswain::registry
