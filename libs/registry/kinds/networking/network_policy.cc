// NetworkPolicies.
#include "libs/api/rules/cidr.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/object_parts.h"
#include "libs/registry/kinds/pod_template.h"

namespace coxswain::registry {
namespace {

// The field names for the rules and the peers of one direction.
struct Direction {
  const char* rules;
  const char* peers;
};
constexpr Direction kDirections[] = {{"ingress", "from"}, {"egress", "to"}};

void default_object(json::Value& object) {
  json::Value& spec = object_in(object, "spec");
  if (!spec.is_object()) return;
  if (list_at(spec, "policyTypes").empty()) {
    json::Value types = json::Value::array({"Ingress"});
    if (!list_at(spec, "egress").empty()) types.push_back("Egress");
    spec.set("policyTypes", std::move(types));
  }
  for (const Direction& direction : kDirections) {
    json::Value* rules = spec.find(direction.rules);
    if (rules == nullptr || !rules->is_array()) continue;
    for (json::Value& rule : rules->as_array()) {
      json::Value* ports = rule.find("ports");
      if (ports == nullptr || !ports->is_array()) continue;
      for (json::Value& port : ports->as_array()) {
        if (port.is_object() && port.find("protocol") == nullptr) port.set("protocol", "TCP");
      }
    }
  }
}

// --- rules -----------------------------------------------------------------------------------------

void validate_port(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  const std::string protocol = rule.get_string("protocol");
  if (protocol != "TCP" && protocol != "UDP" && protocol != "SCTP")
    errors.not_supported(path + ".protocol", protocol, {"TCP", "UDP", "SCTP"});
  const json::Value* port = rule.find("port");
  const std::optional<std::int64_t> end = int_at(rule, "endPort");
  if (port == nullptr) {
    if (end) errors.invalid(path + ".endPort", *end, "may not be specified when `port` is not specified");
  } else if (port->is_string()) {
    if (end) errors.invalid(path + ".endPort", *end, "may not be specified when `port` is non-numeric");
    errors.invalid_each(path + ".port", *port, api::check_port_name(port->as_string()));
  } else {
    errors.port(path + ".port", port->as_int());
    if (!end) return;
    if (*end < port->as_int())
      errors.invalid(path + ".endPort", *port, "must be greater than or equal to `port`");
    errors.port(path + ".endPort", *end);
  }
}

void validate_block(const json::Value& block, const std::string& path, FieldErrors& errors) {
  const std::string text = block.get_string("cidr");
  if (text.empty()) return errors.required(path + ".cidr");
  validate_cidr(text, path + ".cidr", errors);
  const std::optional<api::Cidr> range = api::parse_cidr(text);
  if (!range) return;
  std::size_t index = 0;
  for (const json::Value& except : list_at(block, "except")) {
    const std::string at = indexed(path + ".except", index++);
    validate_cidr(except.as_string(), at, errors);
    const std::optional<api::Cidr> hole = api::parse_cidr(except.as_string());
    if (hole && (!range->contains(*hole) || range->length == hole->length))
      errors.invalid(at, except, "must be a strict subset of `cidr`");
  }
}

void validate_peer(const json::Value& peer, const std::string& path, FieldErrors& errors) {
  std::size_t kinds = 0;
  for (const char* selector : {"podSelector", "namespaceSelector"}) {
    const json::Value* value = object_at(peer, selector);
    if (value == nullptr) continue;
    ++kinds;
    validate_label_selector(*value, path + "." + selector, errors);
  }
  const json::Value* block = object_at(peer, "ipBlock");
  if (block != nullptr) validate_block(*block, path + ".ipBlock", errors);
  if (block == nullptr && kinds == 0)
    errors.required(path, "must specify a peer");
  else if (block != nullptr && kinds > 0)
    errors.forbidden(path, "may not specify both ipBlock and another peer");
}

void validate_direction(const json::Value& spec, const Direction& direction, FieldErrors& errors) {
  const json::Array& rules = list_at(spec, direction.rules);
  for (std::size_t i = 0; i < rules.size(); ++i) {
    const std::string at = indexed(std::string("spec.") + direction.rules, i);
    std::size_t index = 0;
    for (const json::Value& port : list_at(rules[i], "ports"))
      validate_port(port, indexed(at + ".ports", index++), errors);
    index = 0;
    for (const json::Value& peer : list_at(rules[i], direction.peers))
      validate_peer(peer, indexed(at + "." + direction.peers, index++), errors);
  }
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  if (const json::Value* selector = object_at(spec, "podSelector"))
    validate_label_selector(*selector, "spec.podSelector", errors);
  for (const Direction& direction : kDirections) validate_direction(spec, direction, errors);
  const json::Array& types = list_at(spec, "policyTypes");
  if (types.size() > 2) {
    return errors.invalid("spec.policyTypes", json::Value(types),
                          "may not specify more than two policyTypes");
  }
  for (std::size_t i = 0; i < types.size(); ++i) {
    if (!(types[i] == json::Value("Ingress")) && !(types[i] == json::Value("Egress")))
      errors.not_supported(indexed("spec.policyTypes", i), types[i], {"Ingress", "Egress"});
  }
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  if (column != "Pod-Selector") return nullptr;
  return selector_cell(&part_of(spec_of(object), "podSelector"));
}

constexpr std::string_view kAddressFields[] = {
    "spec.ingress[].from[].ipBlock.cidr", "spec.ingress[].from[].ipBlock.except[]",
    "spec.egress[].to[].ipBlock.cidr", "spec.egress[].to[].ipBlock.except[]"};

}  // namespace

Kind networking_network_policy() {
  return {"networking.k8s.io",
          "NetworkPolicy",
          {.has_generation = true,
           .default_object = default_object,
           .validate_create = validate<rules>,
           .table_cell = table_cell,
           .address_fields = kAddressFields},
          {{"io.k8s.api.networking.v1.NetworkPolicyPort", 1}}};
}

}  // namespace coxswain::registry
