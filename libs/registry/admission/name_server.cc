// On each node, coxswain-dns maintains the Service kube-dns, and an EndpointSlice with its own address. This
// plugin ensures that its certificate cannot be used to redirect the traffic of other Services, or the
// queries on other nodes.
#include <algorithm>
#include <array>

#include "libs/common/json/members.h"
#include "libs/common/pki/joining.h"
#include "libs/registry/admission/plugin.h"
#include "libs/registry/system/service_addresses.h"

namespace coxswain::registry {
namespace {

constexpr std::string_view kUser = "system:coxswain-dns";
constexpr std::string_view kNamespace = "kube-system";
constexpr std::string_view kService = "kube-dns";

bool is_of_name_server(const json::Value& object, std::string_view resource) {
  return resource == "services"
             ? object.get_string_path({"metadata", "name"}) == kService
             : object.get_string_path({"metadata", "labels", "kubernetes.io/service-name"}) == kService;
}

bool concerns_only_node(const Operation& operation, const std::string& node) {
  const json::Value& object = operation.object;
  if (operation.resource == "services")
    return object.get_string_path({"spec", "type"}) == "ClusterIP" &&
           object.get_string_path({"spec", "internalTrafficPolicy"}) == "Local" &&
           object.find_path({"spec", "selector"}) == nullptr &&
           json::list_at_path(object, {"spec", "externalIPs"}).empty();
  const json::Array& endpoints = json::list_at(object, "endpoints");
  return object.get_string_path({"metadata", "name"}) == std::string(kService) + "-" + node &&
         endpoints.size() == 1 && endpoints.front().get_string("nodeName") == node;
}

// coxswain-dns creates the Service when it is missing, but cannot correct it afterwards.
bool serves_all_pods(const json::Value& service, const std::string& address) {
  const json::Array& ports = json::list_at_path(service, {"spec", "ports"});
  const auto has_port = [&](std::string_view name, std::string_view protocol) {
    return std::ranges::any_of(ports, [&](const json::Value& port) {
      return port.get_string("name") == name && port.get_string("protocol") == protocol &&
             port.get_int("port") == 53;
    });
  };
  return service.get_string_path({"spec", "clusterIP"}) == address && has_port("dns", "UDP") &&
         has_port("dns-tcp", "TCP") &&
         service.find_path({"metadata", "labels", "service.kubernetes.io/service-proxy-name"}) == nullptr;
}

// With a finalizer and an owner, the slice of a node could block the deletion of any object.
bool changes_its_deletion(const Operation& operation) {
  return std::ranges::any_of(std::array{"finalizers", "ownerReferences"}, [&](const char* field) {
    const json::Array& now = json::list_at_path(operation.object, {"metadata", field});
    return !now.empty() &&
           (operation.old == nullptr || !(now == json::list_at_path(*operation.old, {"metadata", field})));
  });
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (operation.user->name != kUser) return {};
  const std::string_view on_node = pki::kOnNodeGroupPrefix;
  const auto& groups = operation.user->groups;
  const auto group =
      std::ranges::find_if(groups, [&](const std::string& g) { return g.starts_with(on_node); });
  if (group == groups.end())
    return "this coxswain-dns certificate names no node: use kubeconfig/coxswain-dns-NODE.conf, which "
           "`api-server issue-node NODE` creates";
  if (!concerns_only_node(operation, group->substr(on_node.size())))
    return "coxswain-dns on a node may only route the queries of that node to itself";
  if (changes_its_deletion(operation)) return "coxswain-dns may not add finalizers or ownerReferences";
  const std::string address = name_server_address(*view.context.settings);
  if (operation.resource == "services" && !serves_all_pods(operation.object, address))
    return "coxswain-dns may only create a plain Service for port 53 of " + address +
           ": use this address for --cluster-dns, or let an administrator create the Service";
  if (operation.ns == kNamespace && is_of_name_server(operation.object, operation.resource) &&
      (operation.old == nullptr || is_of_name_server(*operation.old, operation.resource)))
    return {};
  return "coxswain-dns may only write the Service kube-system/kube-dns and its EndpointSlices";
}

}  // namespace

AdmissionPlugin name_server() { return {.name = "", .order = 31, .validate = refuse}; }

}  // namespace coxswain::registry
