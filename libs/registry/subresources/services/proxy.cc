// services/proxy: passes a request on to one of the ready pods of a Service.
#include <algorithm>

#include "libs/common/base/strings.h"
#include "libs/common/json/members.h"
#include "libs/registry/backends/service_address.h"
#include "libs/registry/subresources/proxy_target.h"

namespace coxswain::registry {
namespace {

constexpr std::size_t kMostTries = 100;

// Users write Endpoints. So an address counts only if a pod of the same namespace has it.
bool is_own_pod(const Call& call, const json::Value& address) {
  if (address.get_string_path({"targetRef", "namespace"}) != call.info.ns) return false;
  const api::ApiResult<json::Value> pod =
      read_addresses_of_pod(call, address.get_string_path({"targetRef", "name"}));
  if (!pod.ok() || has_lost_address(*pod, call.core.clock.unix_ms())) return false;
  const std::string ip = address.get_string("ip");
  const json::Array& all = json::list_at_path(*pod, {"status", "podIPs"});
  return pod->get_string_path({"status", "podIP"}) == ip ||
         std::any_of(all.begin(), all.end(),
                     [&](const json::Value& one) { return one.get_string("ip") == ip; });
}

// The URL has the name of the port or its number, and Endpoints only know the name.
api::ApiResult<std::string> port_name_of(const Call& call, const ProxyName& named) {
  const std::optional<std::int64_t> number = parse_int64(named.port);
  if (!number) return named.port;
  COX_ASSIGN_OR_RETURN(const ParsedObjects::Pointer service, read_core_object(call, "services", named.name));
  if (std::optional<std::string> name = name_of_service_port(*service, *number)) return *name;
  return api::service_unavailable("no service port " + std::to_string(*number) + " found for service " +
                                  json::write(named.name));
}

api::ApiResult<http::ClientOptions> find_server(const Call& call, const ProxyName& named) {
  COX_ASSIGN_OR_RETURN(const std::string port_name, port_name_of(call, named));
  COX_ASSIGN_OR_RETURN(const ParsedObjects::Pointer endpoints,
                       read_core_object(call, "endpoints", named.name));
  const std::vector<ReadyEndpoint> ready = ready_endpoints(*endpoints, port_name);
  const std::size_t first = ready.empty() ? 0 : call.core.random.below(ready.size());
  api::ApiResult<http::ClientOptions> client =
      api::service_unavailable("no endpoints available for service " + json::write(call.info.name));
  for (std::size_t i = 0; i < std::min(ready.size(), kMostTries) && !client.ok(); ++i) {
    const ReadyEndpoint& one = ready[(first + i) % ready.size()];
    if (is_own_pod(call, *one.address))
      client = client_of_address(call, named.scheme, one.address->get_string("ip"), std::to_string(one.port));
  }
  return client;
}

void handle(const CallPtr& call) { relay_to(call, find_server); }

}  // namespace

Subresource services_proxy() { return proxy_of("services", "ServiceProxyOptions", handle); }

}  // namespace coxswain::registry
