// Ingresses.
#include <set>

#include "libs/common/base/strings.h"
#include "libs/registry/kinds/kind.h"
#include "libs/registry/kinds/networking/references.h"
#include "libs/registry/kinds/object_parts.h"

namespace coxswain::registry {
namespace {

constexpr const char* kClassAnnotation = "kubernetes.io/ingress.class";
constexpr const char* kWildcard =
    "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must "
    "consist "
    "of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. "
    "'*.example.com', regex used for validation is "
    "'\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

// --- spec ------------------------------------------------------------------------------------------

void validate_host(const std::string& host, const std::string& path, FieldErrors& errors) {
  constexpr std::size_t kMostBytes = 253;
  if (!host.contains('*')) return errors.invalid_each(path, host, api::check_dns1123_subdomain(host));
  if (host.size() > kMostBytes) errors.invalid(path, host, "must be no more than 253 bytes");
  if (!host.starts_with("*.") || !api::check_dns1123_subdomain(host.substr(2)).empty())
    errors.invalid(path, host, kWildcard);
}

void validate_service(const json::Value& service, const std::string& path, FieldErrors& errors) {
  const std::string name = service.get_string("name");
  if (name.empty())
    errors.required(path + ".service.name");
  else
    errors.invalid_each(path + ".service.name", name, api::check_dns1123_label(name));
  const json::Value* port = object_at(service, "port");
  const std::string port_name = port == nullptr ? std::string() : port->get_string("name");
  const std::int64_t number = port == nullptr ? 0 : port->get_int("number");
  if (!port_name.empty() && number != 0)
    errors.invalid(path, "", "cannot set both port name & port number");
  else if (!port_name.empty())
    errors.invalid_each(path + ".service.port.name", port_name, api::check_port_name(port_name));
  else if (number != 0)
    errors.port(path + ".service.port.number", number);
  else
    errors.required(path, "port name or number is required");
}

void validate_backend(const json::Value* backend, const std::string& path, FieldErrors& errors) {
  const json::Value* resource = backend == nullptr ? nullptr : object_at(*backend, "resource");
  const json::Value* service = backend == nullptr ? nullptr : object_at(*backend, "service");
  if (resource != nullptr && service != nullptr)
    errors.invalid(path, "", "cannot set both resource and service backends");
  else if (resource != nullptr)
    validate_typed_reference(*resource, path + ".resource", errors);
  else if (service != nullptr)
    validate_service(*service, path, errors);
  else
    errors.invalid(path, "", "resource or service backend is required");
}

void validate_path(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  if (rule.find("pathType") == nullptr)
    return errors.required(path + ".pathType", "pathType must be specified");
  const std::string type = rule.get_string("pathType");
  const std::string text = rule.get_string("path");
  const bool exact = type == "Exact" || type == "Prefix";
  if (!exact && type != "ImplementationSpecific") {
    errors.not_supported(path + ".pathType", type, {"Exact", "ImplementationSpecific", "Prefix"});
  } else if (!text.starts_with('/') && (exact || !text.empty())) {
    errors.invalid(path + ".path", text, "must be an absolute path");
  }
  if (exact) {
    for (const std::string part : {"//", "/./", "/../", "%2f", "%2F"}) {
      if (text.contains(part)) errors.invalid(path + ".path", text, "must not contain '" + part + "'");
    }
    for (const std::string end : {"/..", "/."}) {
      if (text.ends_with(end)) errors.invalid(path + ".path", text, "cannot end with '" + end + "'");
    }
  }
  validate_backend(rule.find("backend"), path + ".backend", errors);
}

void validate_rule(const json::Value& rule, const std::string& path, FieldErrors& errors) {
  if (const std::string host = rule.get_string("host"); !host.empty()) {
    if (api::check_ip(host).empty())
      errors.invalid(path + ".host", host, "must be a DNS name, not an IP address");
    validate_host(host, path + ".host", errors);
  }
  const json::Value* http = object_at(rule, "http");
  if (http == nullptr) return;
  const json::Array& paths = list_at(*http, "paths");
  if (paths.empty()) errors.required(path + ".http.paths");
  for (std::size_t i = 0; i < paths.size(); ++i)
    validate_path(paths[i], indexed(path + ".http.paths", i), errors);
}

void validate_tls(const json::Value& tls, const std::string& path, FieldErrors& errors) {
  std::size_t index = 0;
  for (const json::Value& host : list_at(tls, "hosts"))
    validate_host(host.as_string(), indexed(path + ".hosts", index++), errors);
  if (const std::string secret = tls.get_string("secretName"); !secret.empty())
    errors.invalid_each(path + ".secretName", secret, api::check_dns1123_subdomain(secret));
}

void rules(const json::Value& object, FieldErrors& errors) {
  const json::Value& spec = spec_of(object);
  const json::Array& all = list_at(spec, "rules");
  const json::Value* backend = object_at(spec, "defaultBackend");
  if (all.empty() && backend == nullptr)
    errors.invalid("spec", json::Value(all), "either `defaultBackend` or `rules` must be specified");
  if (backend != nullptr) validate_backend(backend, "spec.defaultBackend", errors);
  for (std::size_t i = 0; i < all.size(); ++i) validate_rule(all[i], indexed("spec.rules", i), errors);
  std::size_t index = 0;
  for (const json::Value& tls : list_at(spec, "tls")) validate_tls(tls, indexed("spec.tls", index++), errors);
  if (spec.find("ingressClassName") != nullptr) {
    const std::string name = spec.get_string("ingressClassName");
    errors.invalid_each("spec.ingressClassName", name, api::check_dns1123_subdomain(name));
  }
}

void validate_create(const Context& context, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  rules(object, errors);
  const json::Value* annotations = object.find_path({"metadata", "annotations"});
  const json::Value* annotation = annotations == nullptr ? nullptr : annotations->find(kClassAnnotation);
  const json::Value* name = spec_of(object).find("ingressClassName");
  if (annotation == nullptr) return;
  if (name != nullptr && !(*name == *annotation)) {
    errors.invalid(std::string("annotations.") + kClassAnnotation, *annotation,
                   "must match `ingressClassName` when both are specified");
  }
  if (name == nullptr && context.warnings != nullptr) {
    context.warnings->push_back(
        "annotation \"kubernetes.io/ingress.class\" is deprecated, please use "
        "'spec.ingressClassName' instead");
  }
}

// --- status ----------------------------------------------------------------------------------------

const json::Array& addresses_of(const json::Value& object) {
  return list_at(part_of(status_of(object), "loadBalancer"), "ingress");
}

void validate_status(const Context&, const json::Value&, const json::Value& object, Causes& out) {
  FieldErrors errors(out);
  std::size_t index = 0;
  for (const json::Value& address : addresses_of(object)) {
    const std::string at = indexed("status.loadBalancer.ingress", index++);
    const std::string ip = address.get_string("ip");
    const std::string host = address.get_string("hostname");
    if (!ip.empty()) errors.invalid_each(at + ".ip", ip, api::check_ip(ip));
    if (host.empty()) continue;
    errors.invalid_each(at + ".hostname", host, api::check_dns1123_subdomain(host));
    if (api::check_ip(host).empty())
      errors.invalid(at + ".hostname", host, "must be a DNS name, not an IP address");
  }
}

// --- table -----------------------------------------------------------------------------------------

std::string hosts_cell(const json::Value& object) {
  constexpr std::size_t kShown = 3;
  const json::Array& rules = list_at(spec_of(object), "rules");
  std::vector<std::string> hosts;
  for (const json::Value& rule : rules) {
    if (hosts.size() == kShown)
      return join(hosts, ",") + " + " + std::to_string(rules.size() - kShown) + " more...";
    if (const std::string host = rule.get_string("host"); !host.empty()) hosts.push_back(host);
  }
  return hosts.empty() ? "*" : join(hosts, ",");
}

std::string address_cell(const json::Value& object) {
  std::set<std::string> sorted;
  for (const json::Value& address : addresses_of(object)) {
    const std::string ip = address.get_string("ip");
    const std::string text = ip.empty() ? address.get_string("hostname") : ip;
    if (!text.empty()) sorted.insert(text);
  }
  return join({sorted.begin(), sorted.end()}, ",");
}

json::Value table_cell(const json::Value& object, std::string_view column, std::int64_t) {
  const json::Value& spec = spec_of(object);
  if (column == "Class") return spec.get_string("ingressClassName", "<none>");
  if (column == "Hosts") return hosts_cell(object);
  if (column == "Address") return address_cell(object);
  if (column == "Ports") return list_at(spec, "tls").empty() ? "80" : "80, 443";
  return nullptr;
}

constexpr std::string_view kStatusAddressFields[] = {"status.loadBalancer.ingress[].ip"};

}  // namespace

Kind networking_ingress() {
  return {"networking.k8s.io",
          "Ingress",
          {.has_generation = true,
           .prepare_create = clear_status,
           .validate_create = validate_create,
           .validate_update = [](const Context& context, const json::Value&, const json::Value& object,
                                 Causes& out) { validate<rules>(context, object, out); },
           .validate_status_update = validate_status,
           .table_cell = table_cell,
           .status_address_fields = kStatusAddressFields}};
}

}  // namespace coxswain::registry
