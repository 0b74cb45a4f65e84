// EndpointSlices.
#include <set>

#include "libs/api/meta/names.h"
#include "libs/registry/kinds/endpoint_rules.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMaxPorts = 20000;
constexpr std::size_t kMaxAddresses = 100;
constexpr std::size_t kMaxEndpoints = 1000;

void validate_slice_address(const std::string& type, const std::string& address, bool special,
                            const std::string& path, FieldErrors& errors) {
  if (type == "FQDN") {
    if (!address.contains('.') && !address.empty()) {
      errors.invalid(path, address, "should be a domain with at least two segments separated by dots");
    } else {
      const std::string name = address.substr(0, address.size() - (address.ends_with('.') ? 1 : 0));
      errors.invalid_each(path, name, api::check_dns1123_subdomain(name));
    }
    return;
  }
  const bool fits = type == "IPv6" ? api::is_ipv6(address) : api::is_ipv4(address);
  if (type != "IPv4" && type != "IPv6") return;
  if (!fits &&
      api::check_ip(address).empty())  // Kubernetes names the list for an address of the other family
    errors.invalid(path.substr(0, path.rfind('[')), address, "must be an " + type + " address");
  else if (!fits)
    errors.invalid_each(path, address, api::check_ip(address));
  if (!special && api::check_ip(address).empty()) validate_non_special_ip(address, path, errors);
}

void validate_hints(const json::Array& hints, NameCheck check_name, const std::string& path,
                    FieldErrors& errors) {
  constexpr std::size_t kMaxHints = 8;
  if (hints.size() > kMaxHints) return errors.too_many(path, hints.size(), kMaxHints);
  std::set<std::string> seen;
  for (std::size_t i = 0; i < hints.size(); ++i) {
    const std::string at = indexed(path, i) + ".name";
    const std::string name = hints[i].get_string("name");
    errors.invalid_each(at, name, check_name(name));
    if (!seen.insert(name).second) errors.duplicate(at, name);
  }
}

void validate_endpoint(const json::Value& endpoint, const std::string& type, bool special,
                       const std::string& path, FieldErrors& errors) {
  const json::Array& addresses = list_at(endpoint, "addresses");
  if (addresses.empty()) errors.required(path + ".addresses", "must contain at least 1 address");
  if (addresses.size() > kMaxAddresses) errors.too_many(path + ".addresses", addresses.size(), kMaxAddresses);
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    if (addresses[i].is_string())
      validate_slice_address(type, addresses[i].as_string(), special, indexed(path + ".addresses", i),
                             errors);
  }
  if (const json::Value* node = endpoint.find("nodeName"); node != nullptr && node->is_string())
    errors.invalid_each(path + ".nodeName", *node, api::check_dns1123_subdomain(node->as_string()));
  if (const json::Value* host = endpoint.find("hostname"); host != nullptr && host->is_string())
    errors.invalid_each(path + ".hostname", *host, api::check_dns1123_label(host->as_string()));
  const json::Value* hints = object_at(endpoint, "hints");
  if (hints == nullptr) return;
  validate_hints(list_at(*hints, "forZones"), api::check_label_value, path + ".hints.forZones", errors);
  validate_hints(list_at(*hints, "forNodes"), api::check_dns1123_subdomain, path + ".hints.forNodes", errors);
}

void validate_slice_ports(const json::Value& slice, FieldErrors& errors) {
  const json::Array& ports = list_at(slice, "ports");
  if (ports.size() > kMaxPorts) return errors.too_many("ports", ports.size(), kMaxPorts);
  std::set<std::string> names;
  for (std::size_t i = 0; i < ports.size(); ++i) {
    const std::string at = indexed("ports", i);
    const std::string name = ports[i].get_string("name");
    if (!name.empty()) errors.invalid_each(at + ".name", name, api::check_dns1123_label(name));
    if (!names.insert(name).second) errors.duplicate(at + ".name", name);
    if (const std::optional<std::int64_t> number = int_at(ports[i], "port"))
      errors.port(at + ".port", *number);
    if (const std::string protocol = ports[i].get_string("protocol");
        protocol != "SCTP" && protocol != "TCP" && protocol != "UDP")
      errors.not_supported(at + ".protocol", protocol, {"SCTP", "TCP", "UDP"});
    if (const json::Value* app = ports[i].find("appProtocol"); app != nullptr && app->is_string())
      errors.invalid_each(at + ".appProtocol", *app, api::check_qualified_name(app->as_string()));
  }
}

void check(const json::Value* old, const json::Value& object, FieldErrors& errors) {
  const std::string type = object.get_string("addressType");
  errors.one_of("addressType", type, {"FQDN", "IPv4", "IPv6"});
  const bool special = may_have_special_addresses(object);
  const json::Array& endpoints = list_at(object, "endpoints");
  if (endpoints.size() > kMaxEndpoints) {
    errors.too_many("endpoints", endpoints.size(), kMaxEndpoints);
  } else {
    for (std::size_t i = 0; i < endpoints.size(); ++i)
      validate_endpoint(endpoints[i], type, special, indexed("endpoints", i), errors);
  }
  validate_slice_ports(object, errors);
  if (old != nullptr) errors.immutable("addressType", old->find("addressType"), object.find("addressType"));
}

void validate_create(const Context&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  check(nullptr, object, errors);
}

void validate_update(const Context&, const json::Value& old, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  check(&old, object, errors);
}

// Ports are TCP unless they say otherwise, and always have a name, even an empty one. Only the removed
// version v1beta1 could write `deprecatedTopology`.
void default_object(json::Value& object) {
  if (json::Value* endpoints = object.find("endpoints"); endpoints != nullptr && endpoints->is_array())
    for (json::Value& endpoint : endpoints->as_array()) endpoint.erase("deprecatedTopology");
  json::Value* ports = object.find("ports");
  if (ports == nullptr || !ports->is_array()) return;
  for (json::Value& port : ports->as_array()) {
    if (!port.is_object()) continue;
    if (port.find("name") == nullptr) port.set("name", "");
    if (port.find("protocol") == nullptr) port.set("protocol", "TCP");
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  FirstFew items;
  if (column == "Ports") {
    for (const json::Value& port : list_at(object, "ports")) {
      const bool numbered = port.find("port") != nullptr;
      const bool named = port.find("name") != nullptr;
      items.add(numbered ? std::to_string(port.get_int("port")) : (named ? port.get_string("name") : "*"));
    }
    return items.text("<unset>");
  }
  if (column != "Endpoints") return nullptr;
  for (const json::Value& endpoint : list_at(object, "endpoints")) {
    for (const json::Value& address : list_at(endpoint, "addresses"))
      items.add(address.is_string() ? address.as_string() : "");
  }
  return items.text("<unset>");
}

constexpr std::string_view kAddressFields[] = {"endpoints[].addresses[]"};

void warn(const json::Value* old, const json::Value& object, Warnings& out) {
  if (old == nullptr && object.get_string("addressType") == "FQDN")
    out.emplace_back("spec.addressType: FQDN endpoints are deprecated");
}

}  // namespace

Kind discovery_endpoint_slice() {
  return {"discovery.k8s.io",
          "EndpointSlice",
          {.has_generation = true,
           .generation_of_metadata = "labels",
           .default_object = default_object,
           .validate_create = validate_create,
           .validate_update = validate_update,
           .table_cell = table_cell,
           .address_fields = kAddressFields,
           .warn = warn},
          {{"io.k8s.api.discovery.v1.EndpointPort", 2}}};
}

}  // namespace coxswain::registry
