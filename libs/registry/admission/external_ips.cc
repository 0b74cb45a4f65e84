// A Service receives all traffic that pods and nodes send to its external addresses, even if the addresses
// belong to someone else (CVE-2020-8554). So permissions in one namespace are not enough to choose such an
// address (decision 0037).
#include <algorithm>
#include <set>
#include <utility>

#include "libs/common/json/members.h"
#include "libs/registry/admission/optional_plugins.h"

namespace coxswain::registry {
namespace {

using ExternalAddresses = std::set<std::string>;

ExternalAddresses external_ips_of(const json::Value& service) {
  ExternalAddresses out;
  for (const json::Value& ip : json::list_at_path(service, {"spec", "externalIPs"}))
    if (ip.is_string()) out.insert(ip.as_string());
  return out;
}

// The addresses of the entries in the status that are new or changed. The mode and the ports of an entry also
// decide which traffic the Service gets.
ExternalAddresses changed_balancer_ips(const json::Value& old, const json::Value& service) {
  std::set<std::string> before;
  for (const json::Value& entry : json::list_at_path(old, {"status", "loadBalancer", "ingress"}))
    before.insert(json::write(entry));
  ExternalAddresses out;
  for (const json::Value& entry : json::list_at_path(service, {"status", "loadBalancer", "ingress"})) {
    // Entries without an address count too, because they keep other load balancers from using their ports.
    if (!before.contains(json::write(entry))) out.insert(entry.get_string("ip", "any address"));
  }
  return out;
}

std::set<std::pair<std::int64_t, std::string>> served_ports_of(const json::Value& service) {
  std::set<std::pair<std::int64_t, std::string>> out;
  for (const json::Value& port : json::list_at_path(service, {"spec", "ports"}))
    out.emplace(port.get_int("port"), port.get_string("protocol"));
  return out;
}

// A role can grant the permission for all addresses, or only for the addresses in its resourceNames.
std::string check_addresses(AdmissionView& view, const char* field, const ExternalAddresses& wanted,
                            const ExternalAddresses& granted) {
  Access access{.verb = "create", .resource = "services", .subresource = "externalips"};
  if (std::ranges::includes(granted, wanted) || view.user_may(access)) return {};
  for (const std::string& ip : wanted) {
    access.name = ip;
    if (granted.contains(ip) || view.user_may(access)) continue;
    return std::string(field) + ": the Service would receive all cluster traffic to its ports at " + ip +
           ": ask an administrator for a ClusterRoleBinding that lets you create \"services/externalips\"";
  }
  return {};
}

std::string refuse(AdmissionView& view, const Operation& operation) {
  if (operation.resource != "services" || !operation.group.empty() || operation.action == Action::kDelete)
    return {};
  static const json::Value none = json::Value::object();
  const json::Value& old = operation.old == nullptr ? none : *operation.old;
  const json::Value& service = operation.object;
  if (operation.subresource == "status") {
    // Load balancer controllers have this permission in all namespaces.
    for (const char* verb : {"patch", "update"})
      if (view.user_may({.verb = verb, .resource = "services", .subresource = "status"})) return {};
    return check_addresses(view, "status.loadBalancer.ingress", changed_balancer_ips(old, service), {});
  }
  const ExternalAddresses wanted = external_ips_of(service);
  if (wanted.empty()) return {};
  // An address was allowed only for the ports that the Service had, so a new port needs a new check.
  const bool has_new_port = !std::ranges::includes(served_ports_of(old), served_ports_of(service));
  return check_addresses(view, "spec.externalIPs", wanted, external_ips_of(has_new_port ? none : old));
}

std::string refuse_all_users(AdmissionView&, const Operation& operation) {
  if (!operation.writes("", "services")) return {};
  const ExternalAddresses kept =
      operation.old == nullptr ? ExternalAddresses() : external_ips_of(*operation.old);
  if (std::ranges::includes(kept, external_ips_of(operation.object))) return {};
  return "Use of external IPs is denied by admission control";
}

}  // namespace

AdmissionPlugin external_ips() { return {.name = "", .order = 111, .validate = refuse}; }

// It runs before external_ips(), whose message asks for a permission that would not help.
AdmissionPlugin deny_service_external_ips() {
  return {.name = "DenyServiceExternalIPs", .order = 110, .validate = refuse_all_users};
}

}  // namespace coxswain::registry
