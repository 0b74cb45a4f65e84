#include "libs/registry/backends/service_address.h"

#include "libs/api/meta/names.h"
#include "libs/api/rules/addresses.h"
#include "libs/common/base/host_port.h"
#include "libs/common/json/members.h"

namespace coxswain::registry {
namespace {

bool is_tcp(const json::Value& port) { return port.get_string("protocol", "TCP") == "TCP"; }

Error unavailable(std::string why) { return make_error(ErrorCode::kUnavailable, std::move(why)); }

}  // namespace

std::optional<std::string> name_of_service_port(const json::Value& service, std::int64_t number) {
  for (const json::Value& port : json::list_at_path(service, {"spec", "ports"})) {
    if (port.get_int("port") == number && is_tcp(port)) return port.get_string("name");
  }
  return std::nullopt;
}

std::vector<ReadyEndpoint> ready_endpoints(const json::Value& endpoints, std::string_view port_name) {
  std::vector<ReadyEndpoint> out;
  for (const json::Value& subset : json::list_at(endpoints, "subsets")) {
    for (const json::Value& port : json::list_at(subset, "ports")) {
      if (port.get_string("name") != port_name || !is_tcp(port)) continue;
      for (const json::Value& address : json::list_at(subset, "addresses"))
        out.push_back({&address, port.get_int("port")});
      break;
    }
  }
  return out;
}

Result<std::string> address_of_service(const json::Value& service, const json::Value* endpoints,
                                       std::int64_t port, std::uint64_t choice) {
  const std::string name = json::write(service.get_string_path({"metadata", "name"}));
  const auto at = [&](const std::string& host, std::int64_t number) -> Result<std::string> {
    if (!api::check_host(host).empty()) return unavailable("no endpoints available for service " + name);
    return join_host_port(host, number);
  };
  if (service.get_string_path({"spec", "type"}) == "ExternalName")
    return at(service.get_string_path({"spec", "externalName"}), port);
  const std::optional<std::string> port_name = name_of_service_port(service, port);
  if (!port_name)
    return unavailable("no service port " + std::to_string(port) + " found for service " + name);
  // A Service without a selector may have only EndpointSlices. It is then reached at its cluster IP, through
  // kube-proxy.
  const std::string cluster_ip = service.get_string_path({"spec", "clusterIP"});
  if (endpoints == nullptr && service.find_path({"spec", "selector"}) == nullptr && cluster_ip != "None")
    return at(cluster_ip, port);
  const std::vector<ReadyEndpoint> ready =
      endpoints == nullptr ? std::vector<ReadyEndpoint>() : ready_endpoints(*endpoints, *port_name);
  if (ready.empty()) return unavailable("no endpoints available for service " + name);
  const ReadyEndpoint& chosen = ready[choice % ready.size()];
  return at(chosen.address->get_string("ip"), chosen.port);
}

Result<ParsedObjects::Pointer> find_core_object(const store::Store& store, ParsedObjects& objects,
                                                std::string_view resource, const std::string& ns,
                                                const std::string& name) {
  // Rejects invalid names, which could form the store key of another object.
  if (!api::check_path_segment(ns).empty() && !ns.empty()) return ParsedObjects::Pointer();
  if (!api::check_path_segment(name).empty()) return ParsedObjects::Pointer();
  const Result<store::EntryPtr> entry =
      store.get("/registry/core/" + std::string(resource) + "/" + (ns.empty() ? "" : ns + "/") + name);
  if (!entry.ok() && entry.error().code == ErrorCode::kNotFound) return ParsedObjects::Pointer();
  if (!entry.ok()) return entry.error();
  const api::ApiResult<ParsedObjects::Pointer> object = objects.get(**entry);
  if (!object.ok()) return unavailable(object.error().message);
  return *object;
}

Result<http::ClientOptions> client_of_service(const store::Store& store, ParsedObjects& objects,
                                              const json::Value& reference, std::uint64_t choice) {
  const std::string ns = reference.get_string("namespace");
  const std::string name = reference.get_string("name");
  const std::int64_t port = reference.get_int("port", 443);
  COX_ASSIGN_OR_RETURN(const ParsedObjects::Pointer service,
                       find_core_object(store, objects, "services", ns, name));
  if (service == nullptr) return unavailable("service " + json::write(name) + " not found");
  COX_ASSIGN_OR_RETURN(const ParsedObjects::Pointer endpoints,
                       find_core_object(store, objects, "endpoints", ns, name));
  http::ClientOptions client;
  COX_ASSIGN_OR_RETURN(client.connect_to, address_of_service(*service, endpoints.get(), port, choice));
  client.base_url = "https://" + join_host_port(name + "." + ns + ".svc", port);
  return client;
}

}  // namespace coxswain::registry
