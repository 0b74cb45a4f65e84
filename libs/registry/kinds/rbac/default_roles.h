// The ClusterRoles and ClusterRoleBindings that every cluster of Kubernetes has. Users bind `admin`, `edit`
// and `view`; the others are for the cluster components.
#pragma once

#include <vector>

#include "libs/registry/authorization/access.h"

namespace coxswain::registry {

std::vector<json::Value> default_cluster_roles();
std::vector<json::Value> default_cluster_role_bindings();
// The rules of the ClusterRole `system:node`.
std::vector<PolicyRule> node_rules();

}  // namespace coxswain::registry
