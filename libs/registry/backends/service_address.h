// Finds the address of a Service. The api-server connects directly to an endpoint, so its machine needs no
// kube-proxy.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "libs/common/base/result.h"
#include "libs/common/json/json.h"
#include "libs/http/client.h"
#include "libs/registry/write/parsed_objects.h"

namespace coxswain::registry {

// Returns the name (possibly empty) of the Service's TCP port with this number, or nullopt if there is no
// such port. Pure.
std::optional<std::string> name_of_service_port(const json::Value& service, std::int64_t number);

struct ReadyEndpoint {
  const json::Value* address = nullptr;  // an EndpointAddress
  std::int64_t port = 0;
};
// The ready addresses of an Endpoints object that have the port with this name. Pure.
std::vector<ReadyEndpoint> ready_endpoints(const json::Value& endpoints, std::string_view port_name);

// Returns "HOST:PORT" for a port of a Service, or kUnavailable. `endpoints` is null if the Service has no
// Endpoints object. `choice` is a random number that selects the endpoint. Pure.
Result<std::string> address_of_service(const json::Value& service, const json::Value* endpoints,
                                       std::int64_t port, std::uint64_t choice);

// Returns an object of the core group, or null if it does not exist. `ns` is empty for cluster-scoped kinds.
Result<ParsedObjects::Pointer> find_core_object(const store::Store& store, ParsedObjects& objects,
                                                std::string_view resource, const std::string& ns,
                                                const std::string& name);

// A TLS client for a ServiceReference (namespace, name, port). The server must have a certificate for
// NAME.NAMESPACE.svc. kUnavailable: the message says what the Service lacks.
Result<http::ClientOptions> client_of_service(const store::Store& store, ParsedObjects& objects,
                                              const json::Value& reference, std::uint64_t choice);

}  // namespace coxswain::registry
