// Endpoints.
#include "libs/api/meta/names.h"
#include "libs/common/base/host_port.h"
#include "libs/registry/kinds/endpoint_rules.h"

namespace coxswain::registry {
namespace {

void validate_address(const json::Value& address, bool special, const std::string& path,
                      FieldErrors& errors) {
  const std::string ip = address.get_string("ip");
  const api::NameErrors wrong = api::check_ip(ip);
  errors.invalid_each(path + ".ip", ip, wrong);
  if (const std::string host = address.get_string("hostname"); !host.empty())
    errors.invalid_each(path + ".hostname", host, api::check_dns1123_label(host));
  if (const json::Value* node = address.find("nodeName"); node != nullptr && node->is_string())
    errors.invalid_each(path + ".nodeName", *node, api::check_dns1123_subdomain(node->as_string()));
  if (wrong.empty() && !special) validate_non_special_ip(ip, path + ".ip", errors);
}

void validate_subset_port(const json::Value& port, bool need_name, const std::string& path,
                          FieldErrors& errors) {
  const std::string name = port.get_string("name");
  if (need_name && name.empty()) errors.required(path + ".name");
  if (!name.empty()) errors.invalid_each(path + ".name", name, api::check_dns1123_label(name));
  errors.port(path + ".port", port.get_int("port"));
  errors.one_of(path + ".protocol", port.get_string("protocol"), {"SCTP", "TCP", "UDP"});
  if (const json::Value* protocol = port.find("appProtocol"); protocol != nullptr && protocol->is_string())
    errors.invalid_each(path + ".appProtocol", *protocol, api::check_qualified_name(protocol->as_string()));
}

void rules(const json::Value& object, FieldErrors& errors) {
  const bool special = may_have_special_addresses(object);
  std::size_t index = 0;
  for (const json::Value& subset : list_at(object, "subsets")) {
    const std::string at = indexed("subsets", index++);
    if (list_at(subset, "addresses").empty() && list_at(subset, "notReadyAddresses").empty())
      errors.required(at, "must specify `addresses` or `notReadyAddresses`");
    for (const char* list : {"addresses", "notReadyAddresses"}) {
      const json::Array& addresses = list_at(subset, list);
      for (std::size_t i = 0; i < addresses.size(); ++i)
        validate_address(addresses[i], special, indexed(at + "." + list, i), errors);
    }
    const json::Array& ports = list_at(subset, "ports");
    for (std::size_t i = 0; i < ports.size(); ++i)
      validate_subset_port(ports[i], ports.size() > 1, indexed(at + ".ports", i), errors);
  }
}

void default_object(json::Value& object) {
  json::Value* subsets = object.find("subsets");
  if (subsets == nullptr || !subsets->is_array()) return;
  for (json::Value& subset : subsets->as_array()) {
    json::Value* ports = subset.find("ports");
    if (ports == nullptr || !ports->is_array()) continue;
    for (json::Value& port : ports->as_array()) {
      if (port.is_object() && port.get_string("protocol").empty()) port.set("protocol", "TCP");
    }
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "Endpoints") return nullptr;
  FirstFew items;
  for (const json::Value& subset : list_at(object, "subsets")) {
    const json::Array& addresses = list_at(subset, "addresses");
    const json::Array& ports = list_at(subset, "ports");
    if (ports.empty()) {  // a headless Service
      for (const json::Value& address : addresses) items.add(address.get_string("ip"));
    }
    // Each combination of a port and an address is an item. Items that are not shown are only counted.
    for (const json::Value& port : ports) {
      std::size_t shown = 0;
      for (; shown < addresses.size() && !items.full(); ++shown)
        items.add(join_host_port(addresses[shown].get_string("ip"), port.get_int("port")));
      items.count(addresses.size() - shown);
    }
  }
  return items.text(list_at(object, "subsets").empty() ? "<none>" : "");
}

constexpr std::string_view kAddressFields[] = {"subsets[].addresses[].ip",
                                               "subsets[].notReadyAddresses[].ip"};

}  // namespace

Kind core_endpoints() {
  return {"",
          "Endpoints",
          {.allow_create_on_update = true,
           .deprecation = "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice",
           .default_object = default_object,
           .validate_create = validate<rules>,
           .table_cell = table_cell,
           .address_fields = kAddressFields},
          {{"io.k8s.api.core.v1.EndpointPort", 1}}};
}

}  // namespace coxswain::registry
