// Services: addresses are allocated with the object (system/service_addresses.h).
#include <map>
#include <set>

#include "libs/api/rules/addresses.h"
#include "libs/common/base/strings.h"
#include "libs/registry/kinds/chosen_addresses.h"
#include "libs/registry/kinds/core/service_rules.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/kinds/pod_template.h"
#include "libs/registry/system/service_addresses.h"

namespace coxswain::registry {
namespace {

// The ipMode of a load balancer ingress with an IP address defaults to VIP.
void default_ip_mode(json::Value& object) {
  json::Value* ingress = object.find_path({"status", "loadBalancer", "ingress"});
  if (ingress == nullptr || !ingress->is_array()) return;
  for (json::Value& entry : ingress->as_array()) {
    if (entry.is_object() && !entry.get_string("ip").empty() && entry.find("ipMode") == nullptr)
      entry.set("ipMode", "VIP");
  }
}

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  const auto set = [](json::Value& target, const char* key, const char* value) {
    if (target.get_string(key).empty()) target.set(key, value);
  };
  set(spec, "type", "ClusterIP");
  set(spec, "sessionAffinity", "None");
  const std::string type = spec.get_string("type");
  if (spec.get_string("sessionAffinity") == "ClientIP" &&
      spec.find_path({"sessionAffinityConfig", "clientIP", "timeoutSeconds"}) == nullptr) {
    constexpr int kTimeoutSeconds = 3 * 60 * 60;
    spec.set("sessionAffinityConfig",
             json::Value::object({{"clientIP", json::Value::object({{"timeoutSeconds", kTimeoutSeconds}})}}));
  }
  if (spec.get_string("sessionAffinity") == "None") spec.erase("sessionAffinityConfig");
  if (type == "ExternalName")
    spec.erase("internalTrafficPolicy");
  else if (spec.find("internalTrafficPolicy") == nullptr)
    spec.set("internalTrafficPolicy", "Cluster");
  if (reachable_from_outside(spec)) set(spec, "externalTrafficPolicy", "Cluster");
  default_ip_mode(object);
  if (type == "LoadBalancer" && spec.find("allocateLoadBalancerNodePorts") == nullptr) {
    spec.set("allocateLoadBalancerNodePorts", true);
  }
  json::Value* ports = spec.find("ports");
  if (ports == nullptr || !ports->is_array()) return;
  for (json::Value& port : ports->as_array()) {
    if (!port.is_object()) continue;
    set(port, "protocol", "TCP");
    const json::Value* target = port.find("targetPort");
    const bool unset = target == nullptr || *target == json::Value(0) || *target == json::Value("");
    if (unset) port.set("targetPort", port.get_int("port"));
  }
}

void prepare_create(const Context&, json::Value& object) {
  object.set("status", json::Value::object({{"loadBalancer", json::Value::object()}}));
}

void drop_if_same(json::Value& spec, const json::Value& before, const char* key) {
  const json::Value* was = before.find(key);
  const json::Value* is = spec.find(key);
  if (was != nullptr && is != nullptr && *was == *is) spec.erase(key);
}

// Drops the fields that only the old type needs, if they are unchanged. Changed fields stay, and validation
// refuses them.
void prepare_update(const Context&, const json::Value& old, json::Value& object) {
  json::Value* spec = object.find("spec");
  const json::Value* before = old.find("spec");
  if (spec == nullptr || before == nullptr) return;
  if (reachable_from_outside(*before) && !reachable_from_outside(*spec))
    drop_if_same(*spec, *before, "externalTrafficPolicy");
  if (spec->get_string("type") == "LoadBalancer") return;
  if (before->get_string("type") == "LoadBalancer") {
    drop_if_same(*spec, *before, "allocateLoadBalancerNodePorts");
    drop_if_same(*spec, *before, "loadBalancerClass");
  }
  object["status"].set("loadBalancer", json::Value::object());
}

// Returns the addresses that `old` does not have, or all if `old` is null. So addresses that were stored
// before a rule existed may stay.
std::vector<ChosenAddress> new_addresses(const json::Value* old, const json::Value& object) {
  std::vector<ChosenAddress> out = chosen_addresses(object);
  if (old == nullptr || out.empty()) return out;
  std::set<std::string> known;
  for (const ChosenAddress& address : chosen_addresses(*old)) known.insert(address.ip);
  std::erase_if(out, [&](const ChosenAddress& address) { return known.count(address.ip) != 0; });
  return out;
}

// The cluster allocates the addresses of these ranges. A user who could choose one would take over, or cut
// off, the Service that has it.
void validate_not_in_service_range(const Context& context, const json::Value* old, const json::Value& object,
                                   FieldErrors& errors) {
  const std::vector<ChosenAddress> chosen = new_addresses(old, object);
  if (chosen.empty() || context.settings == nullptr) return;
  std::vector<std::pair<Ipv4Range, std::string_view>> ranges;
  const auto add = [&](std::string_view text) {
    if (const std::optional<Ipv4Range> range = parse_service_range(text)) ranges.emplace_back(*range, text);
  };
  add(context.settings->service_cluster_ip_range);
  for (const std::string& text : context.service_cidrs) add(text);
  for (const ChosenAddress& address : chosen) {
    const std::optional<std::uint32_t> ip = parse_ipv4(api::canonical_ip(address.ip));
    for (const auto& [range, text] : ranges) {
      if (!ip || !range.contains(*ip)) continue;
      errors.invalid(address.path, address.ip,
                     "may not be in the range of cluster IPs (" + std::string(text) + ")");
      break;
    }
  }
}

void warn_of_ignored_fields(const Context& context, const json::Value& object) {
  const json::Value* spec = object.find("spec");
  if (spec == nullptr) return;
  const bool is_name = spec->get_string("type") == "ExternalName";
  const bool is_headless = spec->get_string("type") == "ClusterIP" && spec->get_string("clusterIP") == "None";
  const bool has_addresses = !list_at(*spec, "externalIPs").empty();
  const std::pair<bool, const char*> warnings[] = {
      {object.find_path({"metadata", "annotations", "service.kubernetes.io/topology-aware-hints"}) != nullptr,
       "annotation service.kubernetes.io/topology-aware-hints is deprecated, please use "
       "service.kubernetes.io/topology-mode instead"},
      {is_headless && !spec->get_string("loadBalancerIP").empty(),
       "spec.loadBalancerIP is ignored for headless services"},
      {is_headless && has_addresses, "spec.externalIPs is ignored for headless services"},
      {is_headless && spec->get_string("sessionAffinity") == "ClientIP",
       "spec.SessionAffinity is ignored for headless services"},
      {has_addresses && !is_headless && !is_name,
       "spec.externalIPs is deprecated and may no longer be implemented in some clusters"},
      {is_name && has_addresses, "spec.externalIPs is ignored when spec.type is \"ExternalName\""},
      {!is_name && !spec->get_string("externalName").empty(),
       "spec.externalName is ignored when spec.type is not \"ExternalName\""},
      {spec->get_string("trafficDistribution") == "PreferClose",
       "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\""}};
  for (const auto& [applies, text] : warnings) {
    if (applies) add_warning(context, text);
  }
}

void validate(const Context& context, const json::Value& object, Causes& out) {
  warn_of_ignored_fields(context, object);
  FieldErrors errors(out);
  validate_service(object, errors);
  validate_not_in_service_range(context, nullptr, object, errors);
}

void validate_update(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  warn_of_ignored_fields(context, object);
  FieldErrors errors(out);
  validate_not_in_service_range(context, &old, object, errors);
  const json::Value* before = old.find("spec");
  const json::Value* now = object.find("spec");
  if (before != nullptr && now != nullptr) validate_service_update(*before, *now, errors);
  validate_service(object, errors);
}

void validate_status(const Context& context, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  validate_not_in_service_range(context, &old, object, errors);
  validate_service_status(object, errors);
}

// All pods reach the API through the Service `default/kubernetes`, so it is recreated when it is deleted.
// Metadata that users have added is dropped.
json::Value successor(const json::Value& deleted) {
  if (deleted.get_string_path({"metadata", "namespace"}) != "default" ||
      deleted.get_string_path({"metadata", "name"}) != "kubernetes")
    return nullptr;
  json::Value service = deleted;
  service.set("metadata", json::Value::object({{"name", "kubernetes"}, {"namespace", "default"}}));
  service["metadata"]["labels"] =
      json::Value::object({{"component", "apiserver"}, {"provider", "kubernetes"}});
  return service;
}

std::string external_ip(const json::Value& object, const json::Value& spec) {
  const std::string type = spec.get_string("type");
  if (type == "ExternalName") return spec.get_string("externalName");
  std::set<std::string> ingress;
  if (const json::Value* balancer = object.find_path({"status", "loadBalancer"});
      type == "LoadBalancer" && balancer != nullptr) {
    for (const json::Value& entry : list_at(*balancer, "ingress")) {
      const std::string ip = entry.get_string("ip");
      const std::string name = ip.empty() ? entry.get_string("hostname") : ip;
      if (!name.empty()) ingress.insert(name);
    }
  }
  std::vector<std::string> all(ingress.begin(), ingress.end());
  for (const json::Value& ip : list_at(spec, "externalIPs")) {
    if (ip.is_string()) all.push_back(ip.as_string());
  }
  if (!all.empty()) return join(all, ",");
  return type == "LoadBalancer" ? "<pending>" : "<none>";
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value* spec = object.find("spec");
  if (spec == nullptr) return nullptr;
  if (column == "Cluster-IP") {
    const std::string ip = spec->get_string("clusterIP");
    return ip.empty() ? "<none>" : ip;
  }
  if (column == "External-IP") return external_ip(object, *spec);
  if (column == "Port(s)") {
    std::string text;
    for (const json::Value& port : list_at(*spec, "ports")) {
      if (!text.empty()) text += ',';
      text += std::to_string(port.get_int("port"));
      if (port.get_int("nodePort") != 0) text += ":" + std::to_string(port.get_int("nodePort"));
      text += "/" + port.get_string("protocol", "TCP");
    }
    return text.empty() ? "<none>" : text;
  }
  if (column == "Selector") return map_cell(spec->find("selector"));
  return nullptr;
}

constexpr std::string_view kAddressFields[] = {"spec.clusterIPs[]", "spec.externalIPs[]",
                                               "spec.loadBalancerSourceRanges[]"};
constexpr std::string_view kStatusAddressFields[] = {"status.loadBalancer.ingress[].ip"};

}  // namespace

Kind core_service() {
  return {"",
          "Service",
          {.name_rule = NameRule::kDnsLabel,
           .allow_create_on_update = true,
           .deletion_returns_object = true,
           .default_object = default_object,
           .prepare_create = prepare_create,
           .validate_create = validate,
           .prepare_update = prepare_update,
           .validate_update = validate_update,
           .validate_status_update = validate_status,
           .claims = service_claims,
           .record_of_claim = ip_address_of_claim,
           .allocate = allocate_service_addresses,
           .successor = successor,
           .table_cell = table_cell,
           .address_fields = kAddressFields,
           .status_address_fields = kStatusAddressFields},
          {{"io.k8s.api.core.v1.ServicePort", 3}, {"io.k8s.api.core.v1.LoadBalancerIngress", 1}}};
}

}  // namespace coxswain::registry
