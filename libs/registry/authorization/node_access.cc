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
  return std::ranges::contains(list, text);
}

Permission allowed_if(bool condition) { return condition ? Permission::kAllowed : Permission::kRefused; }

// The two groups of Events have different names for the same fields.
bool is_from_host(const json::Value& event, std::string_view host) {
  return event.get_string_path({"source", "host"}) == host ||
         event.get_string_path({"deprecatedSource", "host"}) == host ||
         event.get_string("reportingInstance") == host;
}

bool is_from_kube_proxy(const json::Value& event) {
  return event.get_string("reportingComponent") == "kube-proxy" ||
         event.get_string("reportingController") == "kube-proxy";
}

}  // namespace

std::optional<std::string_view> node_of(const UserInfo& user) {
  const std::string_view prefix = pki::kNodeUserPrefix;
  if (!user.name.starts_with(prefix) || user.name.size() == prefix.size()) return std::nullopt;
  if (!std::ranges::contains(user.groups, pki::kNodesGroup)) return std::nullopt;
  return std::string_view(user.name).substr(prefix.size());
}

bool is_node_or_joining(const UserInfo& user) {
  return node_of(user) || std::ranges::count(user.groups, "system:bootstrappers") != 0;
}

bool is_daemon_of_node(const UserInfo& user) { return node_of(user) || user.name == "system:kube-proxy"; }

bool is_event(std::string_view group, std::string_view resource) {
  return resource == "events" && is_one_of(group, {"", "events.k8s.io"});
}

std::string refuse_foreign_object(const UserInfo& user, std::string_view group, std::string_view resource,
                                  const json::Value& stored) {
  if (!is_daemon_of_node(user)) return {};
  const std::optional<std::string_view> node = node_of(user);
  if (!node)
    return is_event(group, resource) && !is_from_kube_proxy(stored)
               ? "kube-proxy can only change its own events"
               : "";
  if (is_event(group, resource) && !is_from_host(stored, *node))
    return "node \"" + std::string(*node) + "\" can only change its own events";
  if (group.empty() && resource == "pods" && stored.get_string_path({"spec", "nodeName"}) != *node)
    return "node \"" + std::string(*node) + "\" can only write pods with spec.nodeName set to itself";
  return {};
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
