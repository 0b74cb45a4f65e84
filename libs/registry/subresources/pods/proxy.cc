// pods/proxy: passes a request on to a port of a pod.
#include "libs/common/json/members.h"
#include "libs/registry/subresources/proxy_target.h"

namespace coxswain::registry {
namespace {

// Returns "" if no container names a port.
std::string first_port(const json::Value& pod) {
  for (const json::Value& container : json::list_at_path(pod, {"spec", "containers"})) {
    const json::Array& ports = json::list_at(container, "ports");
    if (!ports.empty()) return std::to_string(ports.front().get_int("containerPort"));
  }
  return {};
}

api::ApiResult<http::ClientOptions> find_server(const Call& call, const ProxyName& named) {
  COX_ASSIGN_OR_RETURN(const json::Value addresses, read_addresses_of_pod(call, named.name));
  const std::string ip = addresses.get_string_path({"status", "podIP"});
  if (ip.empty() || has_lost_address(addresses, call.core.clock.unix_ms()))
    return api::bad_request("address not allowed: pod " + named.name + " is not running");
  if (!named.port.empty()) return client_of_address(call, named.scheme, ip, named.port);
  COX_ASSIGN_OR_RETURN(const ParsedObjects::Pointer pod, read_core_object(call, "pods", named.name));
  return client_of_address(call, named.scheme, ip, first_port(*pod));
}

void handle(const CallPtr& call) { relay_to(call, find_server); }

}  // namespace

Subresource pods_proxy() { return proxy_of("pods", "PodProxyOptions", handle); }

}  // namespace coxswain::registry
