// Finds the address and the expected TLS identity of a Node's kubelet. Pure.
//
// The address comes from the Node's status, which nodes write themselves, and must not direct the api-server
// to any other server. So it must be an IP address or a DNS name, never a part of a URL. Addresses that
// cannot belong to a kubelet are refused, and the server must present that node's certificate.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libs/api/meta/status.h"
#include "libs/http/client.h"

namespace coxswain::registry {

// The addresses that a Node must not report for its kubelet: the api-server's address and the Service ranges.
struct ServerPlace {
  std::string address;  // the api-server's advertised address
  std::int32_t port = 0;
  std::vector<std::string> service_ranges;
};

// Returns `client` with the node-specific options set. Fails with 500 if the node has no usable address.
api::ApiResult<http::ClientOptions> kubelet_client_of(const json::Value& node, const ServerPlace& self,
                                                      http::ClientOptions client);

}  // namespace coxswain::registry
