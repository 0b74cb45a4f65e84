// Restricts the targets of pods/proxy, services/proxy and nodes/proxy.
//
// Kubelets write the addresses of pods and nodes, and users write Endpoints. Neither must be able to direct
// the api-server to targets that only it can reach, such as its own machine or a cloud's metadata service.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/registry/backends/relay.h"
#include "libs/registry/subresources/subresource.h"

namespace coxswain::registry {

// The name in the URL: NAME, NAME:PORT or SCHEME:NAME:PORT.
struct ProxyName {
  std::string scheme;  // "http" or "https"
  std::string name;
  std::string port;  // "": the default
};
std::optional<ProxyName> split_proxy_name(std::string_view text);

struct OwnAddresses {
  std::vector<std::string> of_machine;  // this machine's addresses, in canonical form
  std::vector<std::string> service_ranges;
};

// Returns a client without credentials for an IP address, or 400 if the address is not allowed. `port` is a
// number, or "" for the scheme's default. As in Kubernetes, the server's certificate is not checked. Pure.
api::ApiResult<http::ClientOptions> client_of_address(const std::string& scheme, const std::string& ip,
                                                      const std::string& port, const OwnAddresses& own);
// This overload uses the current addresses of this machine.
api::ApiResult<http::ClientOptions> client_of_address(const Call& call, const std::string& scheme,
                                                      const std::string& ip, const std::string& port);

// Reads an object of the core group in the namespace of the request. Returns 404 if it is missing.
api::ApiResult<ParsedObjects::Pointer> read_core_object(const Call& call, const std::string& resource,
                                                        const std::string& name);

// Reads only the fields of a pod that has_lost_address() needs, and its addresses. A request for a Service
// may look at a hundred pods, and their other fields can be large.
api::ApiResult<json::Value> read_addresses_of_pod(const Call& call, const std::string& name);

// Whether the pod has ended, or should have ended after its deletion. The address in its status may then
// belong to the pod of another user.
bool has_lost_address(const json::Value& pod, std::int64_t now_unix_ms);

// Forwards the request to the server that `find` chooses.
using FindServer = api::ApiResult<http::ClientOptions> (*)(const Call& call, const ProxyName& named);
void relay_to(const CallPtr& call, FindServer find);

Subresource proxy_of(std::string_view resource, std::string_view options_kind, Call::Handler handler);

}  // namespace coxswain::registry
