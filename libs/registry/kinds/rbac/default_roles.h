// The roles and bindings that every cluster of Kubernetes has. Users bind `admin`, `edit`
// and `view`; the others are for the cluster components.
#pragma once

#include <string_view>
#include <vector>

#include "libs/registry/authorization/access.h"

namespace coxswain::registry {

std::vector<json::Value> default_cluster_roles();
std::vector<json::Value> default_cluster_role_bindings();
std::vector<json::Value> default_roles();
std::vector<json::Value> default_role_bindings();
// The rules that earlier releases gave to a default role, and that an upgrade takes away.
std::vector<json::Value> retired_rules(std::string_view role);
// The rules of the ClusterRole `system:node`.
std::vector<PolicyRule> node_rules();

}  // namespace coxswain::registry
