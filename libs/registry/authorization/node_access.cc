#include "libs/registry/authorization/node_access.h"

#include <algorithm>
#include <initializer_list>
#include <vector>

#include "libs/api/rules/local_volume.h"
#include "libs/common/pki/identities.h"
#include "libs/registry/kinds/rbac/default_roles.h"

namespace coxswain::registry {
namespace {

bool is_one_of(std::string_view text, std::initializer_list<std::string_view> list) {
  return std::find(list.begin(), list.end(), text) != list.end();
}

Permission allowed_if(bool condition) { return condition ? Permission::kAllowed : Permission::kRefused; }

}  // namespace

std::optional<std::string_view> node_of(const UserInfo& user) {
  const std::string_view prefix = pki::kNodeUserPrefix;
  if (!user.name.starts_with(prefix) || user.name.size() == prefix.size()) return std::nullopt;
  if (std::find(user.groups.begin(), user.groups.end(), pki::kNodesGroup) == user.groups.end())
    return std::nullopt;
  return std::string_view(user.name).substr(prefix.size());
}

bool is_node_or_joining(const UserInfo& user) {
  return node_of(user) || std::ranges::count(user.groups, "system:bootstrappers") != 0;
}

Permission node_may(std::string_view node, const Access& access, const Selectors& selectors) {
  static const std::vector<PolicyRule> rules = node_rules();
  if (std::none_of(rules.begin(), rules.end(), [&](const PolicyRule& rule) { return allows(rule, access); }))
    return Permission::kRefused;
  if (!access.path.empty()) return Permission::kAllowed;
  const std::string_view resource = access.resource;
  const bool reads_many = access.verb == "list" || access.verb == "watch";
  const bool reads = reads_many || access.verb == "get";
  if (reads_many && resource == "pods" && selected_value(selectors.fields, "spec.nodeName") == node)
    return Permission::kAllowed;
  if (resource == "persistentvolumes" && reads_many)
    return allowed_if(selectors.labels == api::deleted_on_node_selector(node));
  if (resource == "persistentvolumes" || resource == "volumeattachments")
    return access.name.empty() ? Permission::kRefused : Permission::kIfRelated;
  if (is_one_of(resource, {"secrets", "configmaps", "persistentvolumeclaims", "resourceclaims"}) ||
      (reads && is_one_of(resource, {"pods", "serviceaccounts"})))
    return access.name.empty() || access.ns.empty() ? Permission::kRefused : Permission::kIfRelated;
  if (resource == "leases" && access.ns != "kube-node-lease") return Permission::kRefused;
  // A node may read all Nodes, because it needs routes to their pods. A creation has its name only in the
  // body, so the name cannot be checked here.
  const bool is_own = is_one_of(resource, {"leases", "csinodes"}) || (resource == "nodes" && !reads);
  return allowed_if(!is_own || access.verb == "create" || access.name == node);
}

}  // namespace coxswain::registry
